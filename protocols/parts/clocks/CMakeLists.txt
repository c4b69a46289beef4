seedbed_library(clocks DEPENDS seedbed::core)
