seedbed_test(check DEPENDS seedbed::check)
