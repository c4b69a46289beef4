seedbed_test(crdt DEPENDS seedbed::crdt text_definition LABELS slow)
