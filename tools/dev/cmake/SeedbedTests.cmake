# How tests are registered. Plain tools/test runs those without a label, --ci adds those labelled
# `slow`, and --full those labelled `full`.
include_guard(GLOBAL)

# A timeout only ends a test that hangs, so it is far above what a busy machine needs.
set(seedbed_seconds_until_hung 1800)

# seedbed_test(NAME DEPENDS targets... [LABELS labels...] [SLOW filters...]): every .cc and .proto
# of the folder and its parts, in one binary. Its tests are called NAME:Suite.Test. All of them get
# LABELS, and those that a filter names (as --gtest_filter takes them) get the label `slow`. If all
# are slow, the binary exists only with SEEDBED_SLOW_TESTS.
function(seedbed_test name)
  cmake_parse_arguments(ARG "" "" "DEPENDS;LABELS;SLOW" ${ARGN})
  if(slow IN_LIST ARG_LABELS AND NOT SEEDBED_SLOW_TESTS)
    return()
  endif()
  seedbed_files(sources *.cc)
  seedbed_files(protos *.proto)
  add_executable(${name}_test ${sources})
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
  set(quick "")
  if(ARG_SLOW)
    list(JOIN ARG_SLOW ":" slow)
    gtest_discover_tests(${name}_test ${discovery} TEST_LIST ${name}_slow_tests
      TEST_FILTER "${slow}" PROPERTIES TIMEOUT ${seedbed_seconds_until_hung} LABELS slow COST 1)
    set(quick TEST_FILTER "-${slow}")
  endif()
  gtest_discover_tests(${name}_test ${discovery} ${quick}
    PROPERTIES TIMEOUT ${seedbed_seconds_until_hung} LABELS "${ARG_LABELS}")
endfunction()

# seedbed_script_test(NAME COMMAND words... [LABELS labels...] [PROPERTIES properties...]): a script
# that exits with 77 if it cannot run here. Scripts take long, so ctest starts them first.
function(seedbed_script_test name)
  cmake_parse_arguments(ARG "" "" "COMMAND;LABELS;PROPERTIES" ${ARGN})
  add_test(NAME ${name} COMMAND ${ARG_COMMAND})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${seedbed_seconds_until_hung}
    SKIP_RETURN_CODE 77 COST 2 LABELS "${ARG_LABELS}" ${ARG_PROPERTIES})
endfunction()

# seedbed_python_test(NAME SCRIPT [ARGUMENTS words...] [LABELS labels...] [ENVIRONMENT settings...])
# runs a script of the current folder, which finds the command in $SEEDBED. It takes Debian's
# interpreter, for which the packages of the servers' clients are installed.
function(seedbed_python_test name script)
  cmake_parse_arguments(ARG "" "" "ARGUMENTS;LABELS;ENVIRONMENT" ${ARGN})
  seedbed_script_test(${name} LABELS ${ARG_LABELS}
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARG_ARGUMENTS})
  set_property(TEST ${name} PROPERTY ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed> ${ARG_ENVIRONMENT})
endfunction()

# seedbed_python_suites(PREFIX SCRIPT [QUICK suites...] [SLOW suites...] [FULL suites...]
#                       [ENVIRONMENT settings...]): a test PREFIX.SUITE for each suite of a script.
function(seedbed_python_suites prefix script)
  cmake_parse_arguments(ARG "" "" "QUICK;SLOW;FULL;ENVIRONMENT" ${ARGN})
  foreach(suite IN LISTS ARG_QUICK ARG_SLOW ARG_FULL)
    set(label "")
    if(suite IN_LIST ARG_SLOW)
      set(label slow)
    elseif(suite IN_LIST ARG_FULL)
      set(label slow full)
    endif()
    seedbed_python_test(${prefix}.${suite} ${script} ARGUMENTS ${suite} LABELS ${label}
      ENVIRONMENT ${ARG_ENVIRONMENT})
  endforeach()
endfunction()
