seedbed_library(guest DEPENDS seedbed::core seedbed::child COLD)
