seedbed_test(compose DEPENDS seedbed::compose seedbed::servers)

# Compose files through the command line. A suite exits with 77 if it can run none of its tests.
foreach(suite IN ITEMS Reading Refusals Runs SharedMounts Images)
  add_test(NAME Compose.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/compose_test.py ${suite})
  set_tests_properties(Compose.${suite} PROPERTIES
    TIMEOUT 600 SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
set_tests_properties(Compose.Images PROPERTIES LABELS slow)
