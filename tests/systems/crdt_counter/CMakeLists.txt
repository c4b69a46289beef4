seedbed_test(crdt_counter DEPENDS seedbed::crdt_counter LABELS slow)
