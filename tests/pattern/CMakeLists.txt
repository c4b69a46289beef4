add_library(test_pattern STATIC pattern.cc)
target_include_directories(test_pattern PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(test_pattern PRIVATE seedbed_options)
target_compile_options(test_pattern PRIVATE $<$<CONFIG:Release>:-O1>)
