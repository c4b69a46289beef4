seedbed_test(maelstrom DEPENDS seedbed::maelstrom test_shell RUNS seedbed LABELS slow)
