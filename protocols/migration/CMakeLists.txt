seedbed_library(migration
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::run seedbed::mover
          seedbed::primary_backup seedbed::raft seedbed::replicated)
