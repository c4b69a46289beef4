seedbed_test(cache DEPENDS seedbed::cache seedbed::raft seedbed::redis_cluster LABELS slow)
