seedbed_library(sharding
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::run seedbed::calls
          seedbed::mover seedbed::raft seedbed::replicated)
