seedbed_test(crdt_counter DEPENDS seedbed::crdt_counter trace_summary LABELS slow)
