# Reproducers and stores of users' programs, after a change of program, scenario or place.
foreach(suite IN ITEMS regress_test.Workflow regress_test.Scenarios regress_test.Places
    regress_test.NoPass regress_test.Bugs store_test)
  add_test(NAME KeptTests.${suite} COMMAND /usr/bin/python3 -B -m unittest -v ${suite}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(KeptTests.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
