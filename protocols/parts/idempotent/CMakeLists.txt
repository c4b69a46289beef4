seedbed_library(idempotent DEPENDS seedbed::core)
