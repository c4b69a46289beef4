seedbed_library(child DEPENDS seedbed::core WARM)
