seedbed_library(spanner
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::workload
          seedbed::run seedbed::calls seedbed::locks seedbed::mvcc seedbed::ranges)
