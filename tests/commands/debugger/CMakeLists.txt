seedbed_test(debugger DEPENDS seedbed::guest test_shell RUNS seedbed LABELS slow)
