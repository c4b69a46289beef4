# Every folder here that has a CMakeLists.txt is a protocol; registry.cc names them all.
file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt)
foreach(folder IN LISTS folders)
  cmake_path(GET folder PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()
seedbed_library(registry
  DEPENDS seedbed::run seedbed::calvin seedbed::choreography seedbed::crdt seedbed::crdt_counter
          seedbed::isolation seedbed::outbox seedbed::primary_backup seedbed::raft seedbed::saga
          seedbed::two_phase_commit seedbed::maelstrom)
