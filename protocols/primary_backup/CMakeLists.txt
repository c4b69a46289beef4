seedbed_library(primary_backup
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history seedbed::check seedbed::run
          seedbed::storage seedbed::idempotent seedbed::movable seedbed::raft)
