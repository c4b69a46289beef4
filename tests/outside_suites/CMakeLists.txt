# The tests of CPython and Go, from installed packages. Without SEEDBED_FULL they exit with 77.
foreach(suite IN ITEMS cpython go)
  add_test(NAME OutsideSuites.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/suites_test.py ${suite})
  set_tests_properties(OutsideSuites.${suite} PROPERTIES
    TIMEOUT 7200 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
