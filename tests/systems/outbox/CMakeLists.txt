seedbed_test(outbox DEPENDS seedbed::outbox seedbed::registry LABELS slow)
