add_library(trace_summary STATIC summary.cc)
target_link_libraries(trace_summary PUBLIC seedbed::trace PRIVATE seedbed_options)
seedbed_compile_as(kernel trace_summary)
