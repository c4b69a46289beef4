seedbed_test(report DEPENDS seedbed::report)
