# The tests run `seedbed explain` as a user does.
seedbed_test(explain DEPENDS test_shell RUNS seedbed LABELS slow)
