# Scenarios of the protocol `servers`, through the command line. A suite whose programs are not
# installed exits with 77.
foreach(suite IN ITEMS Nodes Clients Refusals Losses Records Etcd)
  add_test(NAME RealServers.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/servers_test.py ${suite})
  set_tests_properties(RealServers.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
foreach(suite IN ITEMS RefusedCalls Crashes Strace Machines)
  add_test(NAME RealServers.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/reports_test.py ${suite})
  set_tests_properties(RealServers.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
