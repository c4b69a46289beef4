# A browser makes no campaigns. It only records runs, and reads and writes their reproducers.
if(EMSCRIPTEN)
  file(GLOB_RECURSE others RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cc)
  list(REMOVE_ITEM others record.cc stored_diagnosis.cc reproducer/reproducer.cc
    reproducer/roles.cc)
  seedbed_library(explore DEPENDS seedbed::run COLD EXCEPT ${others})
  return()
endif()

find_package(SQLite3 REQUIRED)
seedbed_library(explore DEPENDS seedbed::core seedbed::world seedbed::run seedbed::trace
                                seedbed::child protobuf::libprotobuf COLD)
seedbed_link_optional(seedbed_explore seedbed::guest)
# Newer versions of CMake deprecate the second name.
target_link_libraries(seedbed_explore PRIVATE
  $<IF:$<TARGET_EXISTS:SQLite3::SQLite3>,SQLite3::SQLite3,SQLite::SQLite3>)
