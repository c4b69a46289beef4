seedbed_test(check DEPENDS seedbed::check FULL Objects/LinearPools.*)
