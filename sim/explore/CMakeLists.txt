find_package(SQLite3 REQUIRED)
seedbed_library(explore DEPENDS seedbed::core seedbed::world seedbed::run seedbed::trace
                                seedbed::child protobuf::libprotobuf COLD)
seedbed_link_optional(seedbed_explore seedbed::guest)
target_link_libraries(seedbed_explore PRIVATE SQLite::SQLite3)
