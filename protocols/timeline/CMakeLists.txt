seedbed_library(timeline
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::run seedbed::calls
          seedbed::crdt_counter seedbed::event_log seedbed::machine seedbed::raft
          seedbed::replicated seedbed::storage)
