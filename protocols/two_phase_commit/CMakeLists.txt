# With less optimisation, its runs exceed their budget of instructions.
seedbed_library(two_phase_commit OPTIMISED
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history seedbed::check seedbed::run
          seedbed::storage seedbed::locks seedbed::raft seedbed::calls seedbed::replicated)
