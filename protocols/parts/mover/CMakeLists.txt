seedbed_library(mover
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::run seedbed::calls
          seedbed::movable seedbed::raft seedbed::replicated)
