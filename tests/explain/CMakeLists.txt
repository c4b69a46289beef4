# The tests run `seedbed explain` as a user does.
seedbed_test(explain DEPENDS test_shell)
add_dependencies(explain_test seedbed)
