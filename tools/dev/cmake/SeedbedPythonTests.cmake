# How suites of Python are registered.
include_guard(GLOBAL)

# seedbed_python_suites(PREFIX SCRIPT [QUICK suites...] [SLOW suites...] [FULL suites...]
#                       [ENVIRONMENT settings...]): a test PREFIX.SUITE for each suite of a script.
# SUITE.test_BEGINNING takes the cases whose names begin so out of their suite, into a test of their
# own, so that they can run in another mode. The script finds the command in $SEEDBED. It takes
# Debian's interpreter, for which the packages of the servers' clients are installed.
function(seedbed_python_suites prefix script)
  cmake_parse_arguments(ARG "" "" "QUICK;SLOW;FULL;ENVIRONMENT" ${ARGN})
  set(parts ${ARG_QUICK} ${ARG_SLOW} ${ARG_FULL})
  foreach(suite IN LISTS parts)
    set(label "")
    if(suite IN_LIST ARG_SLOW)
      set(label slow)
    elseif(suite IN_LIST ARG_FULL)
      set(label slow full)
    endif()
    seedbed_script_test(${prefix}.${suite} HAS_CASES LABELS ${label}
      COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/python_cases.py
        ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${suite} ${parts})
    set_property(TEST ${prefix}.${suite}
      PROPERTY ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed> ${ARG_ENVIRONMENT})
  endforeach()
endfunction()
