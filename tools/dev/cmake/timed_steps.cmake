# For tools/dev/build_times, as CMAKE_PROJECT_INCLUDE: each step of the build appends its user time,
# system time and command to steps.txt.
foreach(kind COMPILE LINK CUSTOM)
  set_property(GLOBAL PROPERTY RULE_LAUNCH_${kind}
    "/usr/bin/time -a -o ${CMAKE_BINARY_DIR}/steps.txt -f '%U %S %C'")
endforeach()
