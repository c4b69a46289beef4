# The example docs/examples/libraft, where its library is installed. The glob makes an existing
# build notice that the package has come or gone.
if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
set(example ${PROJECT_SOURCE_DIR}/docs/examples/libraft)
file(GLOB header CONFIGURE_DEPENDS /usr/include/raft.h)
include(${example}/libraft.cmake)
if(NOT LIBRAFT_FOUND)
  add_test(NAME Libraft.IsInstalled
    COMMAND ${CMAKE_COMMAND} -E echo "package libraft-dev is not installed in version 0.15")
  set_tests_properties(Libraft.IsInstalled PROPERTIES SKIP_REGULAR_EXPRESSION "not installed")
  return()
endif()

add_subdirectory(${example} example)
if(SEEDBED_COMBINE)
  set_target_properties(libraft_protocol PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
endif()
seedbed_compile_as(protocol libraft_protocol libraft)
seedbed_test(libraft DEPENDS libraft_protocol seedbed::explore LABELS slow)
