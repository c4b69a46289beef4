seedbed_test(raft DEPENDS seedbed::raft seedbed::explore LABELS slow)
