cmake_minimum_required(VERSION 3.25)
project(gateway LANGUAGES CXX)

find_package(seedbed 0.1 REQUIRED)

add_executable(gateway gateway.cc gateway.proto)
protobuf_generate(TARGET gateway)
target_include_directories(gateway PRIVATE ${PROJECT_BINARY_DIR})
target_link_libraries(gateway PRIVATE seedbed::cli seedbed::raft)

enable_testing()
add_test(NAME blame COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/blame $<TARGET_FILE:gateway>)
