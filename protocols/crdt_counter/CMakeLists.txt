# With less optimisation, its runs exceed their budget of instructions.
seedbed_library(crdt_counter OPTIMISED
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history seedbed::check seedbed::run
          seedbed::final_reads)
