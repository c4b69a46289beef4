seedbed_library(event_log
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::run seedbed::calls
          seedbed::machine seedbed::raft seedbed::replicated seedbed::storage)
