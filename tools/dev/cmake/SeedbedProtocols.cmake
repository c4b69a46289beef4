# Reads protocols/list.txt into `seedbed_protocols` (the names) and `seedbed_protocol_rows`.
include_guard(GLOBAL)
set(protocol_list ${PROJECT_SOURCE_DIR}/protocols/list.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${protocol_list})
file(STRINGS ${protocol_list} seedbed_protocol_rows REGEX "^[^#]")
list(TRANSFORM seedbed_protocol_rows REPLACE " .*" "" OUTPUT_VARIABLE seedbed_protocols)

# seedbed_register(TARGET protocols...): links the protocols, and defines all_protocols() as them.
function(seedbed_register target)
  set(includes "")
  set(specs "")
  foreach(protocol IN LISTS ARGN)
    string(APPEND includes "#include \"protocols/${protocol}/spec.h\"\n")
    string(APPEND specs "${protocol}::spec(), ")
    target_link_libraries(${target} PUBLIC seedbed::${protocol})
  endforeach()
  configure_file(${PROJECT_SOURCE_DIR}/protocols/registry.cc.in ${target}.cc @ONLY)
  target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${target}.cc)
endfunction()
