seedbed_test(choreography DEPENDS seedbed::choreography LABELS slow)
