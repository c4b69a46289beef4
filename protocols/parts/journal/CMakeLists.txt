seedbed_library(journal
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::check seedbed::storage
          seedbed::raft)
