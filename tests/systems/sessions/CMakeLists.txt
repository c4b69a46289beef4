seedbed_test(sessions DEPENDS seedbed::sessions seedbed::raft seedbed::redis_cluster LABELS slow)
