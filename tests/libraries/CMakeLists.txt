# The libraries of nodes/ other than Python's, their projects, and `seedbed init`.
seedbed_test(libraries DEPENDS test_shell SLOW */Projects.* */Records.* GoTest.* Packages.*)
add_dependencies(libraries_test seedbed)

# All six libraries with real servers. A suite whose language is not installed exits with 77.
foreach(suite IN ITEMS Python PythonStyles Go JavaScript Java Rust Cpp)
  add_test(NAME LibrariesWithServers.${suite}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/servers_test.py ${suite})
  set_tests_properties(LibrariesWithServers.${suite} PROPERTIES
    TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77
    ENVIRONMENT "SEEDBED=$<TARGET_FILE:seedbed>;CARGO_TARGET_DIR=${PROJECT_BINARY_DIR}/cargo")
endforeach()
