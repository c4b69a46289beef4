add_library(test_shell OBJECT shell.cc)
target_link_libraries(test_shell
  PUBLIC places GTest::gtest nlohmann_json::nlohmann_json PRIVATE seedbed_options)
seedbed_compile_as(test test_shell)
