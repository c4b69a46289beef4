seedbed_library(guest DEPENDS seedbed::core seedbed::child WARM)
# These are linked by name, so that a project that uses none of them configures without them.
target_link_libraries(seedbed_guest PRIVATE Zydis dw elf)

# The system calls in the kernel's header, as rows `{0, "read"},` for trace/arch.cc.
separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_COMPILER_ARG1} ${CMAKE_CXX_FLAGS}")
if(CMAKE_SYSROOT)
  list(APPEND flags --sysroot=${CMAKE_SYSROOT})
endif()
execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${flags} -E -dM -include asm/unistd.h -x c++ /dev/null
  OUTPUT_VARIABLE macros COMMAND_ERROR_IS_FATAL ANY)
string(REGEX MATCHALL "__NR_[a-z0-9_]+ [0-9]+" calls "${macros}")
list(SORT calls)
list(TRANSFORM calls REPLACE "__NR_(.+) (.+)" "{\\2, \"\\1\"},")
list(JOIN calls "\n" rows)
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/trace/kernel_calls.inc CONTENT "${rows}\n")
