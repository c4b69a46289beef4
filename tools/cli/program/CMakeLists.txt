# seedbed_program(NAME REGISTRY): the command line, with the protocols of that library. In a build
# it finds the scenarios of this repository by a link beside it, so that no path is compiled in.
add_library(seedbed_program_main OBJECT EXCLUDE_FROM_ALL main.cc place.cc summaries.cc)
target_link_libraries(seedbed_program_main PRIVATE seedbed::cli seedbed::run seedbed_options)
seedbed_cold(seedbed_program_main)
function(seedbed_program name registry)
  add_executable(${name} $<TARGET_OBJECTS:seedbed_program_main>)
  target_link_libraries(${name} PRIVATE seedbed::cli ${registry} seedbed_options)
  if(name MATCHES "^seedbed(_with_maelstrom)?$")
    target_link_libraries(${name} PRIVATE seedbed_maelstrom_command)
  else()
    target_link_libraries(${name} PRIVATE seedbed_maelstrom_absent)
  endif()
  # A node that is a shared object finds the library in the program that loads it.
  set_target_properties(${name} PROPERTIES ENABLE_EXPORTS ON)
  add_custom_command(TARGET ${name} POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E create_symlink
      ${PROJECT_SOURCE_DIR}/scenarios $<TARGET_FILE_DIR:${name}>/seedbed-scenarios
    VERBATIM)
endfunction()
seedbed_program(seedbed seedbed::registry)

# `seedbed_with_raft` knows Raft alone. Who runs one scenario does not wait until every protocol is
# compiled: tools/seedbed builds the program that is enough.
file(GLOB specs CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/protocols/*/spec.h)
foreach(spec IN LISTS specs)
  cmake_path(GET spec PARENT_PATH protocol)
  cmake_path(GET protocol FILENAME protocol)
  set(registry ${CMAKE_CURRENT_BINARY_DIR}/registry_${protocol}.cc)
  configure_file(one_protocol.cc.in ${registry})
  add_library(seedbed_registry_${protocol} STATIC EXCLUDE_FROM_ALL ${registry})
  target_link_libraries(seedbed_registry_${protocol} PUBLIC seedbed::${protocol})
  seedbed_program(seedbed_with_${protocol} seedbed_registry_${protocol})
  set_target_properties(seedbed_with_${protocol} PROPERTIES EXCLUDE_FROM_ALL ON)
endforeach()

# For commands that use no protocol, such as `help` and `check` of a history.
add_library(seedbed_registry_empty STATIC EXCLUDE_FROM_ALL no_protocols.cc)
target_link_libraries(seedbed_registry_empty PUBLIC seedbed::run PRIVATE seedbed_options)
seedbed_program(seedbed_without_protocols seedbed_registry_empty)
set_target_properties(seedbed_without_protocols PROPERTIES EXCLUDE_FROM_ALL ON)
