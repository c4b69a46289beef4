seedbed_test(maelstrom DEPENDS seedbed::maelstrom test_shell)
add_dependencies(maelstrom_test seedbed)
