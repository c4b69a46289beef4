seedbed_test(locks DEPENDS seedbed::locks LABELS slow)
