seedbed_test(history DEPENDS seedbed::formats)
