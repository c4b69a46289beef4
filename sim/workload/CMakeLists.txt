seedbed_library(workload WARM DEPENDS seedbed::core seedbed::world seedbed::history)
