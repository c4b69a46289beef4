# The kit for embedded stores. A suite whose programs are not installed exits with 77.
foreach(suite IN ITEMS Judge PlantedBugs Mistakes Templates Sqlite)
  add_test(NAME Stores.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/stores_test.py ${suite})
  set_tests_properties(Stores.${suite} PROPERTIES
    TIMEOUT 1800 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
