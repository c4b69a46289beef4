seedbed_test(exports DEPENDS seedbed::formats seedbed::report test_shell RUNS seedbed LABELS slow)
