seedbed_test(calvin DEPENDS seedbed::calvin LABELS slow)
