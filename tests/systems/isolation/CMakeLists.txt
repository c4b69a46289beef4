seedbed_test(isolation DEPENDS seedbed::isolation LABELS slow)
