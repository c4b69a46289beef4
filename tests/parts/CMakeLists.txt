seedbed_test(parts DEPENDS seedbed::calls seedbed::replicated seedbed::ring seedbed::run)
