seedbed_test(driver DEPENDS seedbed::driver seedbed::servers test_shell LABELS slow)
