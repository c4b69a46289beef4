seedbed_test(run DEPENDS seedbed::run)
