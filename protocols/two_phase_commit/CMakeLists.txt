seedbed_library(two_phase_commit
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history seedbed::check seedbed::run
          seedbed::storage seedbed::locks seedbed::raft seedbed::calls seedbed::replicated)
