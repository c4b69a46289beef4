seedbed_library(locks DEPENDS seedbed::core)
