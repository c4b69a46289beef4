# The grader of exercises. It is a program of its own, so that a page without an exercise need not
# load it. Of the code for users' programs it has only what needs no process.
set(root ${PROJECT_SOURCE_DIR})
file(GLOB_RECURSE maelstrom CONFIGURE_DEPENDS ${root}/protocols/maelstrom/*.cc)
list(FILTER maelstrom EXCLUDE REGEX /harness/)
file(GLOB programs CONFIGURE_DEPENDS ${root}/sim/programs/channels/*.cc
  ${root}/sim/programs/checks/*.cc ${root}/sim/programs/records/*.cc)
list(FILTER programs EXCLUDE REGEX "/(crash_reports|users_checks)[.]cc")
foreach(name node/breakdown node/placeholders node/role_rules node/stall_settings node/supervision
    plan/program_plan)
  list(APPEND programs ${root}/sim/programs/${name}.cc)
endforeach()
set(shrinker drawn_passes pinned_stalls recording script_edits shrink shrink_passes shrink_trial
  shrinker slow_passes small_run replay/failure_identity)
list(TRANSFORM shrinker REPLACE .+ ${root}/sim/explore/reproducer/\\0.cc)
set(others explore/twice os/process/command os/process/crash_lines os/process/node_programs
  os/process/runtimes os/process/stderr_summary)
list(TRANSFORM others REPLACE .+ ${root}/sim/\\0.cc)
set(shared ${maelstrom} ${programs} ${shrinker} ${others})

seedbed_wasm_program(grader seedbed_answer grader.cc in_process.cc python_runner.cc stand_ins.cc
  ../stand_ins.cc ${root}/tools/cli/lean/format_readers.cc ${shared})
seedbed_combine(grader FILES ${shared} GROUPS protocols/ sim/programs/ sim/explore/)
file(GLOB_RECURSE schemas CONFIGURE_DEPENDS
  ${root}/protocols/maelstrom/*.proto ${root}/sim/programs/plan/*.proto)
seedbed_protobuf(grader ${schemas} ${root}/sim/programs/supervision.proto)
target_link_libraries(grader PRIVATE
  seedbed::learn seedbed::play seedbed::check_optional nlohmann_json::nlohmann_json)
target_link_options(grader PRIVATE --js-library=${CMAKE_CURRENT_SOURCE_DIR}/imports.js)
set_property(TARGET grader APPEND PROPERTY LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/imports.js)
