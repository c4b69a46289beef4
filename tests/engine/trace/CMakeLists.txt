seedbed_test(trace DEPENDS seedbed::trace seedbed::history trace_summary)
target_include_directories(trace_test PRIVATE ${PROJECT_BINARY_DIR})
