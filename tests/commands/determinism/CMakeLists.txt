# The runner belongs to the determinism matrix; the tests show that planted leaks are noticed.
add_subdirectory(leaky EXCLUDE_FROM_ALL)
if(SEEDBED_LIBRARY_ONLY OR SEEDBED_SLOW_TESTS)
  add_subdirectory(runner)
endif()
if(NOT SEEDBED_LIBRARY_ONLY)
  seedbed_test(determinism DEPENDS seedbed::explore seedbed::trace leaky LABELS slow)
endif()
