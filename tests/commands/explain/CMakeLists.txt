# The tests run `seedbed explain` as a user does.
if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(explain DEPENDS test_shell LABELS slow)
add_dependencies(explain_test seedbed)
