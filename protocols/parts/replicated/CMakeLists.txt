seedbed_library(replicated
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::check seedbed::storage
          seedbed::machine seedbed::raft)
