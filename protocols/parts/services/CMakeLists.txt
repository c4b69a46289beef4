seedbed_library(services
  DEPENDS seedbed::core seedbed::world seedbed::check seedbed::storage seedbed::calls
          seedbed::machine)
