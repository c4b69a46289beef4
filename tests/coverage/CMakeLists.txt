# Code coverage of programs, and the order of crash points, through the command line.
foreach(suite IN ITEMS Lines Hunts Exec Binaries Mistakes CallStacks)
  add_test(NAME CodeCoverage.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/coverage_test.py ${suite})
  set_tests_properties(CodeCoverage.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
