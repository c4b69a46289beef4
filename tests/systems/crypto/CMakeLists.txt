seedbed_test(crypto DEPENDS seedbed::crypto LABELS slow)
