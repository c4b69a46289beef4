# How suites of Python are registered.
include_guard(GLOBAL)

# One process reads all scripts below the folder that includes this file.
execute_process(OUTPUT_VARIABLE seedbed_python_tests
  COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_LIST_DIR}/python_modes.py ${CMAKE_CURRENT_SOURCE_DIR})
cmake_language(EVAL CODE "${seedbed_python_tests}")
set_property(DIRECTORY APPEND
  PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/python_modes.py)

# seedbed_python_suites(PREFIX SCRIPT [EXCEPT suites...] [ENVIRONMENT settings...]):
# a test PREFIX.SUITE for each suite of a script whose name ends with _test.py. Decorators in the
# script choose the modes, and cases of another mode than their suite's are PREFIX.SUITE.MODE
# (python_modes.py). The harness finds the command in $SEEDBED. The script runs in Debian's
# interpreter, for which the packages of the servers' clients are installed.
function(seedbed_python_suites prefix script)
  cmake_parse_arguments(ARG "" "" "EXCEPT;ENVIRONMENT" ${ARGN})
  if(ARG_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "Mark the modes in ${script} with the decorators slow and full")
  endif()
  set(path ${CMAKE_CURRENT_SOURCE_DIR}/${script})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  get_property(entries GLOBAL PROPERTY seedbed_tests_of_${path})
  if(NOT entries)
    # The script has a syntax error or no case, or Python is missing. Its test fails and says which.
    set(entries ${script}=quick)
  endif()
  set(labels_of_quick "")
  set(labels_of_slow slow)
  set(labels_of_full slow full)
  foreach(entry IN LISTS entries)
    string(REGEX MATCH "^(([^.=]+)[^=]*)=(.+)$" entry ${entry})
    set(test ${CMAKE_MATCH_1})
    if(CMAKE_MATCH_2 IN_LIST ARG_EXCEPT)
      continue()
    endif()
    seedbed_script_test(${prefix}.${test} HAS_CASES LABELS ${labels_of_${CMAKE_MATCH_3}}
      COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/python_cases.py
        ${path} ${test})
    set_property(TEST ${prefix}.${test}
      PROPERTY ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed> ${ARG_ENVIRONMENT})
  endforeach()
endfunction()
