seedbed_test(cockroach DEPENDS seedbed::cockroach LABELS slow)
