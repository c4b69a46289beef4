# `seedbed exec`, through the command line. A suite whose programs are not installed exits with 77.
foreach(suite IN ITEMS OneRun Hunts Deadlocks GoTest Cargo CTest Pytest Java)
  add_test(NAME Exec.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/exec_test.py ${suite})
  set_tests_properties(Exec.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
