seedbed_library(cockroach
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::workload
          seedbed::run seedbed::calls seedbed::mvcc seedbed::raft seedbed::ranges
          seedbed::replicated)
