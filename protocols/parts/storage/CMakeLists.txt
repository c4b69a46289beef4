seedbed_library(storage DEPENDS seedbed::core seedbed::world seedbed::check)
