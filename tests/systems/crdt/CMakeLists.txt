seedbed_test(crdt DEPENDS seedbed::crdt LABELS slow)
