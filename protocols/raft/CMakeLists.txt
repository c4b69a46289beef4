seedbed_library(raft DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history
                             seedbed::check seedbed::run seedbed::storage seedbed::calls)
