seedbed_test(journey DEPENDS seedbed::journey test_shell RUNS seedbed LABELS slow)
