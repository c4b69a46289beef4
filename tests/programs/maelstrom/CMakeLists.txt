seedbed_test(maelstrom DEPENDS seedbed::maelstrom test_shell SLOW Checks.RandomReplies*)
add_dependencies(maelstrom_test seedbed)
