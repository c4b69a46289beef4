seedbed_test(trace DEPENDS seedbed::trace seedbed::history)
seedbed_protobuf(trace_test ${CMAKE_CURRENT_SOURCE_DIR}/sample.proto)
target_include_directories(trace_test PRIVATE ${PROJECT_BINARY_DIR})
