# Varied workloads and drawn settings, through the command line. A suite exits with 77 where the
# supervisor cannot run.
foreach(suite IN ITEMS Workloads Settings)
  add_test(NAME Varied.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/varied_test.py ${suite})
  set_tests_properties(Varied.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77
    ENVIRONMENT "SEEDBED=$<TARGET_FILE:seedbed>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/gaps")
endforeach()
