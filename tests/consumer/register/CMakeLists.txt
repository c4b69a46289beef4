cmake_minimum_required(VERSION 3.25)
project(register LANGUAGES CXX)

find_package(seedbed 0.1 REQUIRED)

add_executable(register register.cc register.proto)
protobuf_generate(TARGET register)
target_include_directories(register PRIVATE ${PROJECT_BINARY_DIR})
target_link_libraries(register PRIVATE seedbed::cli seedbed::calls seedbed::machine)
