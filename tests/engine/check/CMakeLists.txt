seedbed_test(check DEPENDS seedbed::check SLOW Objects/LinearPools.*)
