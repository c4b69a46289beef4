# The tests of CPython and Go, from installed packages. Without SEEDBED_FULL they exit with 77.
foreach(runtime IN ITEMS cpython go)
  seedbed_script_test(OutsideSuites.${runtime} LABELS slow full
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/suites_test.py ${runtime}
    PROPERTIES TIMEOUT 14400 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
