# How tests are registered. Plain tools/test runs those without a label, --ci adds those labelled
# `slow`, and --full those labelled `full`.
include_guard(GLOBAL)
include(${CMAKE_CURRENT_LIST_DIR}/SeedbedPythonTests.cmake)

# A timeout only ends a test that hangs, so it is far above what a busy machine needs.
set(seedbed_seconds_until_hung 1800)

# seedbed_test(NAME DEPENDS targets... [RUNS programs...] [LABELS labels...] [SLOW filters...]
#              [FULL filters...]):
# every .cc and .proto of the folder and its parts, in one binary. Its tests are called
# NAME:Suite.Test. Those that a filter names (as --gtest_filter takes them) get the label `full` or
# else `slow`, and the others get LABELS. If all are slow, the binary needs SEEDBED_SLOW_TESTS.
# RUNS names the programs that the tests start, which are built with them.
function(seedbed_test name)
  cmake_parse_arguments(ARG "" "" "DEPENDS;RUNS;LABELS;SLOW;FULL" ${ARGN})
  if(slow IN_LIST ARG_LABELS AND NOT SEEDBED_SLOW_TESTS)
    return()
  endif()
  seedbed_files(sources *.cc)
  seedbed_files(protos *.proto)
  add_executable(${name}_test ${sources})
  if(ARG_RUNS)
    add_dependencies(${name}_test ${ARG_RUNS})
  endif()
  seedbed_combine_tests(${name}_test ${sources})
  seedbed_protobuf(${name}_test ${protos})
  target_link_libraries(${name}_test PRIVATE ${ARG_DEPENDS}
    test_listener test_pattern processor_time places sanitizer_reports GTest::gtest_main)
  # GCC 12 is wrong about strings of the standard library, and forgets in a precompiled header that
  # it keeps what it thinks of system headers to itself.
  target_compile_options(${name}_test PRIVATE $<$<CXX_COMPILER_ID:GNU>:
    -Wno-array-bounds;-Wno-restrict;-Wno-stringop-overflow;-Wno-stringop-overread>)
  seedbed_compile_as(test ${name}_test)
  set(discovery DISCOVERY_TIMEOUT ${seedbed_seconds_until_hung} TEST_PREFIX ${name}:
    NO_PRETTY_VALUES)
  set(labelled "")  # the filters that have had their turn
  foreach(label IN ITEMS full slow)
    string(TOUPPER ARG_${label} filters)
    if(${filters})
      list(JOIN ${filters} ":" filter)
      gtest_discover_tests(${name}_test ${discovery} TEST_LIST ${name}_${label}_tests
        TEST_FILTER "${filter}-${labelled}"
        PROPERTIES TIMEOUT ${seedbed_seconds_until_hung} LABELS ${label} COST 1)
      string(APPEND labelled ${filter}:)
    endif()
  endforeach()
  gtest_discover_tests(${name}_test ${discovery} TEST_FILTER "*-${labelled}"
    PROPERTIES TIMEOUT ${seedbed_seconds_until_hung} LABELS "${ARG_LABELS}")
endfunction()

# seedbed_script_test(NAME [HAS_CASES] COMMAND words... [LABELS labels...] [PROPERTIES pairs...]):
# a script that exits with 77 if it cannot run here. Scripts take long, so ctest starts them first.
# With HAS_CASES it must report its cases, as tools/dev/suite/cases.py describes.
function(seedbed_script_test name)
  cmake_parse_arguments(ARG "HAS_CASES" "" "COMMAND;LABELS;PROPERTIES" ${ARGN})
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME folder)
  add_test(NAME ${name} COMMAND timed_test ${folder} ${name} ${ARG_COMMAND})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${seedbed_seconds_until_hung}
    SKIP_RETURN_CODE 77 COST 2 LABELS "${ARG_LABELS}" ${ARG_PROPERTIES})
  if(ARG_HAS_CASES)
    set_property(TEST ${name} PROPERTY ENVIRONMENT_MODIFICATION
      SEEDBED_CASE_REPORT=set:${PROJECT_BINARY_DIR}/cases/${name}.xml)
  endif()
endfunction()
