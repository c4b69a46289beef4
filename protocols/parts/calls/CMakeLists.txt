seedbed_library(calls DEPENDS seedbed::core seedbed::world)
