find_package(CLI11 REQUIRED)

# The revision is looked up at every build.
set(revision ${PROJECT_BINARY_DIR}/tools/cli/revision.cc)
add_custom_target(seedbed_revision
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DOUTPUT=${revision}
    -DVERSION=${PROJECT_VERSION} -P ${CMAKE_CURRENT_SOURCE_DIR}/revision.cmake
  BYPRODUCTS ${revision}
  COMMENT "Asking for the revision"
  VERBATIM)

# The code of the commands that need the optional parts, which a lean program leaves out (see
# common/partial_program.h). Their options stay in seedbed::cli, so that help is always complete.
file(GLOB optional CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} optional_parts.cc
  bundle/*.cc check/*.cc compose/*.cc coverage/*.cc exec/*.cc exec/suite/*.cc learn/*.cc play/*.cc
  real/*.cc run/debug/*.cc)
list(REMOVE_ITEM optional learn/course.cc)  # `init` uses it

# The files that use CLI11 share a unit, so that it is compiled once.
seedbed_files(sources *.cc */*/*.cc)
foreach(source IN LISTS sources)
  file(STRINGS ${source} uses_cli11 REGEX "^#include \"tools/cli/common/verb.h\"")
  if(uses_cli11)
    file(RELATIVE_PATH path ${CMAKE_CURRENT_SOURCE_DIR} ${source})
    list(APPEND verbs tools/cli/${path})
    list(REMOVE_ITEM optional ${path})
  endif()
endforeach()
set(play ${optional})
list(FILTER play INCLUDE REGEX "^(play/|learn/puzzle_file)")
list(JOIN verbs "|" verbs)

seedbed_library(cli DEPENDS
  seedbed::core seedbed::trace seedbed::formats seedbed::check seedbed::run seedbed::explore
  seedbed::report seedbed::child seedbed::driver seedbed::learn
  COLD GROUPS ${verbs} EXCEPT ${optional})
seedbed_library(cli_play DEPENDS seedbed::cli seedbed::play
  COLD GROUPS tools/cli/play/http_server ONLY ${play})
list(REMOVE_ITEM optional ${play})
seedbed_library(cli_optional DEPENDS
  seedbed::cli seedbed::cli_play seedbed::run seedbed::guest seedbed::image seedbed::real
  seedbed::compose seedbed::program_plan seedbed::driver_optional
  COLD ONLY ${optional})
seedbed_link_optional(seedbed_cli seedbed::cli_optional)
# The archives call each other. A test that enters only one command may need a third pass.
set_target_properties(seedbed_cli PROPERTIES LINK_INTERFACE_MULTIPLICITY 3)
seedbed_text_files(seedbed_cli seedbed completion_scripts ${CMAKE_CURRENT_SOURCE_DIR}/completions
  completion.bash completion.fish completion.zsh)
target_sources(seedbed_cli PRIVATE ${revision})
add_dependencies(seedbed_cli seedbed_revision)
# Headers only: who links the installed library does not need them.
target_link_libraries(seedbed_cli PRIVATE
  $<BUILD_INTERFACE:CLI11::CLI11> $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
foreach(library seedbed_cli_optional seedbed_cli_play)
  target_link_libraries(${library} PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
endforeach()
if(SEEDBED_PROGRAM OR SEEDBED_TESTS)
  add_subdirectory(lean)
  add_subdirectory(maelstrom)
  add_subdirectory(program)
endif()
