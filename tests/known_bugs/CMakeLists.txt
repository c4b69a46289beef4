# The benchmark's verdicts, on a toy package. It exits with 77 without the supervisor or pip.
add_test(NAME KnownBugs.Benchmark
  COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/benchmark_test.py)
set_tests_properties(KnownBugs.Benchmark PROPERTIES
  TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
