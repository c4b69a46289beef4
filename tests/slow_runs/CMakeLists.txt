# `shrink` and `explain` on runs of programs, through the command line.
foreach(suite IN ITEMS Shrinking Limits)
  add_test(NAME SlowRuns.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/slow_runs_test.py ${suite})
  set_tests_properties(SlowRuns.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
