seedbed_library(saga
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history seedbed::check seedbed::run
          seedbed::storage seedbed::services seedbed::shop seedbed::replicated seedbed::raft)
