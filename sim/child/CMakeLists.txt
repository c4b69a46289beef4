seedbed_library(child DEPENDS seedbed::core COLD)
