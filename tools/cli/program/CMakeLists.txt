list(TRANSFORM seedbed_protocol_rows REPLACE "([^ ]+) +(.*)" "{\"\\1\", R\"(\\2)\"},"
  OUTPUT_VARIABLE summaries)
list(JOIN summaries "\n" summaries)
configure_file(summaries.cc.in summaries.cc @ONLY)
set(sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc ${CMAKE_CURRENT_SOURCE_DIR}/place.cc)
add_library(seedbed_program_main OBJECT EXCLUDE_FROM_ALL
  ${sources} ${CMAKE_CURRENT_BINARY_DIR}/summaries.cc)
seedbed_combine(seedbed_program_main FILES ${sources})
target_link_libraries(seedbed_program_main PRIVATE seedbed::cli)
seedbed_compile_as(cold seedbed_program_main)

# In a build, a program finds the scenarios of this repository by a link beside it, so that no path
# is compiled in. One target makes the link for all programs, because they are linked concurrently.
add_custom_command(OUTPUT scenarios_linked
  COMMAND ${CMAKE_COMMAND} -E make_directory $<TARGET_FILE_DIR:seedbed>
  COMMAND ${CMAKE_COMMAND} -E create_symlink
    ${PROJECT_SOURCE_DIR}/scenarios $<TARGET_FILE_DIR:seedbed>/seedbed-scenarios
  COMMAND ${CMAKE_COMMAND} -E touch scenarios_linked
  VERBATIM)
add_custom_target(seedbed_scenarios_link DEPENDS scenarios_linked)

# seedbed_program(NAME libraries...): the command line.
function(seedbed_program name)
  # The linker keeps the first copy of a template, so optimised code precedes the cold commands.
  add_executable(${name} $<TARGET_OBJECTS:seedbed_world> $<TARGET_OBJECTS:seedbed_trace>
    $<TARGET_OBJECTS:seedbed_history> $<TARGET_OBJECTS:seedbed_program_main>)
  target_link_libraries(${name} PRIVATE seedbed::cli ${ARGN} seedbed_options)
  # A node that is a shared object finds the library in the program that loads it.
  set_target_properties(${name} PROPERTIES ENABLE_EXPORTS ON)
  add_dependencies(${name} seedbed_scenarios_link)
endfunction()

# seedbed_partial_program(NAME protocols...): see tools/cli/common/partial_program.h.
function(seedbed_partial_program name)
  if(maelstrom IN_LIST ARGN)
    seedbed_program(${name} seedbed_maelstrom_command)
  else()
    seedbed_program(${name} seedbed_maelstrom_absent)
  endif()
  seedbed_register(${name} ${ARGN})
  seedbed_compile_as(cold ${name})
  set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
endfunction()

# seedbed_lean_programs(NAME protocols...): two partial programs. NAME_lean has none of the optional
# parts, and NAME_play has only the command `play`.
function(seedbed_lean_programs name)
  foreach(program ${name}_lean ${name}_play)
    seedbed_partial_program(${program} ${ARGN})
    set_target_properties(${program} PROPERTIES SEEDBED_LEAN ON)
    target_link_libraries(${program} PRIVATE seedbed_stand_ins)
  endforeach()
  target_sources(${name}_play PRIVATE $<TARGET_OBJECTS:seedbed_cli_play>)
  target_link_libraries(${name}_play PRIVATE seedbed::play)
endfunction()

seedbed_program(seedbed seedbed::registry seedbed_maelstrom_command)
seedbed_partial_program(seedbed_without_protocols)
seedbed_lean_programs(seedbed_without_protocols)
set(for_programs maelstrom servers)  # these need the optional parts; tools/seedbed names them too
seedbed_partial_program(seedbed_for_programs ${for_programs})
foreach(protocol IN LISTS seedbed_protocols)
  seedbed_partial_program(seedbed_with_${protocol} ${protocol})
  if(NOT protocol IN_LIST for_programs)
    seedbed_lean_programs(seedbed_with_${protocol} ${protocol})
  endif()
endforeach()
