# Many other systems spend much of their time in Raft.
seedbed_library(raft OPTIMISED DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history
                             seedbed::check seedbed::run seedbed::storage seedbed::calls)
