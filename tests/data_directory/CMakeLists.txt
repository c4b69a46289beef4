# The data directory of real servers, through the command line. A suite whose programs are not
# installed exits with 77.
foreach(suite IN ITEMS Calls Syncs Crashes Faults Images CrashPoints Sqlite Redis Postgres)
  add_test(NAME DataDirectory.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/data_directory_test.py ${suite})
  set_tests_properties(DataDirectory.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
foreach(suite IN ITEMS GroupCommit FileSystems Space Errors Tears Eviction Panics Reports
                       RealImages)
  add_test(NAME DataDirectory.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/losses_test.py ${suite})
  set_tests_properties(DataDirectory.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
endforeach()
