# Reproducers and stores of users' programs, after a change of program, scenario or place.
function(kept_test suite)
  seedbed_script_test(KeptTests.${suite} COMMAND /usr/bin/python3 -B -m unittest -v ${suite} ${ARGN}
    PROPERTIES WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
      ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endfunction()

kept_test(regress_test.Workflow)
foreach(suite IN ITEMS regress_test.Scenarios regress_test.Places regress_test.NoPass
    regress_test.Bugs store_test)
  kept_test(${suite} LABELS slow)
endforeach()

# The fields of findings and gaps, and the options that several verbs share.
seedbed_python_suites(Findings findings_test.py QUICK Fields SLOW Spellings Phrases)
