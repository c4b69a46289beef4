# `seedbed maelstrom`. It is apart from seedbed::cli, which must not depend on any protocol.
set(sources command.cc flags.cc store.cc test_page.cc)
list(TRANSFORM sources PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
add_library(seedbed_maelstrom_command STATIC EXCLUDE_FROM_ALL ${sources})
target_link_libraries(seedbed_maelstrom_command PRIVATE
  seedbed::cli seedbed::maelstrom seedbed_options CLI11::CLI11 nlohmann_json::nlohmann_json)
seedbed_combine(seedbed_maelstrom_command FILES ${sources})

# For the programs that are built without the protocol.
add_library(seedbed_maelstrom_absent STATIC EXCLUDE_FROM_ALL absent.cc)
target_link_libraries(seedbed_maelstrom_absent PRIVATE seedbed::cli seedbed_options)
seedbed_compile_as(cold seedbed_maelstrom_command seedbed_maelstrom_absent)
