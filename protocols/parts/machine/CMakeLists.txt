seedbed_library(machine DEPENDS seedbed::core seedbed::world seedbed::storage)
