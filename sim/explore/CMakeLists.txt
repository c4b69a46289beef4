find_package(SQLite3 REQUIRED)
seedbed_library(explore DEPENDS seedbed::core seedbed::world seedbed::run seedbed::trace
                                seedbed::child protobuf::libprotobuf COLD)
seedbed_link_optional(seedbed_explore seedbed::guest)
# Newer versions of CMake deprecate the second name.
target_link_libraries(seedbed_explore PRIVATE
  $<IF:$<TARGET_EXISTS:SQLite3::SQLite3>,SQLite3::SQLite3,SQLite::SQLite3>)
