seedbed_library(fault WARM DEPENDS seedbed::core seedbed::world)
