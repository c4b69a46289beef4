seedbed_test(storage DEPENDS seedbed::storage LABELS slow)
