if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(fault DEPENDS seedbed::fault seedbed::registry seedbed::explore LABELS slow)
# The messages of the world's tests, made with them.
target_sources(fault_test PRIVATE ${PROJECT_BINARY_DIR}/tests/engine/world/wire.pb.cc)
set_source_files_properties(${PROJECT_BINARY_DIR}/tests/engine/world/wire.pb.cc
  PROPERTIES GENERATED TRUE)
add_dependencies(fault_test world_test)
