# The real kernel judges the supervisor. Where the supervisor cannot run, a suite exits with 77.
foreach(suite IN ITEMS RandomCalls Nodes)
  add_test(NAME Differential.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/differential_test.py ${suite})
  set_tests_properties(Differential.${suite} PROPERTIES
    TIMEOUT 1800 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
