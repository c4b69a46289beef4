seedbed_test(loader DEPENDS seedbed::driver seedbed::servers seedbed::maelstrom test_shell)
