# Gaps and their remedies, and the fields of roles, through the command line. A suite exits with 77
# where the supervisor cannot run.
foreach(suite IN ITEMS Work Faults OutsideData DataPaths AfterSetup Roles)
  add_test(NAME Gaps.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/gaps_test.py ${suite})
  set_tests_properties(Gaps.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
