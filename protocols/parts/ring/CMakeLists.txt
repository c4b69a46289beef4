seedbed_library(ring DEPENDS seedbed::core)
