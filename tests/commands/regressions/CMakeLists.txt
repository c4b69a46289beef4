seedbed_test(regressions DEPENDS seedbed::registry seedbed::explore)
