seedbed_test(saga DEPENDS seedbed::saga LABELS slow)
