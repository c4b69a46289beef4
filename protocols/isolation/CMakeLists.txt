seedbed_library(isolation
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history seedbed::check seedbed::run
          seedbed::storage seedbed::locks seedbed::calls seedbed::machine)
