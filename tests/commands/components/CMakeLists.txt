seedbed_test(components DEPENDS seedbed::registry seedbed::explore seedbed::report LABELS slow)
