seedbed_test(evidence DEPENDS seedbed::evidence LABELS slow)
