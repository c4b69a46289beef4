# The benchmark of programs, and what it shows about their limits.
seedbed_python_suites(ExecBench exec_bench_test.py)

# One binary for everything that is measured. It is not part of the test suite, for a test must not
# depend on the clock; a tiny run of it is, so that it does not rot.
if(NOT SEEDBED_SLOW_TESTS AND NOT SEEDBED_BENCHMARKS)
  return()
endif()

# What nodes say to each other here; tests/budget counts it, too.
add_library(echo_messages STATIC)
seedbed_protobuf(echo_messages ${CMAKE_CURRENT_SOURCE_DIR}/echo.proto)
target_include_directories(echo_messages PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
target_link_libraries(echo_messages PUBLIC protobuf::libprotobuf)

if(TARGET seedbed::cli)
  add_executable(raft_puts real/main.cc)
  target_link_libraries(raft_puts PRIVATE seedbed::cli seedbed::raft)
  seedbed_compile_as(protocol raft_puts)
endif()

option(SEEDBED_BENCHMARKS "Build the benchmarks with the tests" ON)
if(NOT SEEDBED_BENCHMARKS)
  return()
endif()
find_package(benchmark QUIET)
if(NOT benchmark_FOUND)
  message(STATUS "No seedbed_bench without Google Benchmark (Debian: apt install libbenchmark-dev)")
  return()
endif()

file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(seedbed_bench ${sources} ../../engine/check/transactions/toy_store.cc)
target_link_libraries(seedbed_bench PRIVATE
  seedbed::calvin
  seedbed::raft seedbed::text seedbed::two_phase_commit
  seedbed::trace seedbed::formats seedbed::check
  echo_messages seedbed_options
  benchmark::benchmark
  benchmark::benchmark_main)
seedbed_compile_as(kernel seedbed_bench)
seedbed_script_test(bench.smoke LABELS slow full
  COMMAND $<TARGET_FILE:seedbed_bench> --benchmark_min_time=0.0001
    "--benchmark_filter=-/(500|5000|10000+)|Public")
