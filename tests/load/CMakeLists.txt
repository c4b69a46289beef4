# Limits and costs of programs on a busy machine, through the command line.
foreach(suite IN ITEMS Starved Backstop Hangs Memory Costs)
  add_test(NAME Load.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/load_test.py ${suite})
  set_tests_properties(Load.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
