# `seedbed exec`, through the command line. A suite whose programs are not installed exits with 77.
function(add_exec_suites script)
  foreach(suite IN LISTS ARGN)
    add_test(NAME Exec.${suite}
      COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${suite})
    set_tests_properties(Exec.${suite} PROPERTIES
      TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
  endforeach()
endfunction()

add_exec_suites(exec_test.py OneRun Hunts Deadlocks GoTest Cargo CTest Pytest Java)
add_exec_suites(stalls_test.py Races Breakpoints Spins GoRaces)
