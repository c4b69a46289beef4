find_package(SQLite3 REQUIRED)
seedbed_library(explore DEPENDS seedbed::core seedbed::world seedbed::run seedbed::trace
                                seedbed::guest protobuf::libprotobuf COLD)
target_link_libraries(seedbed_explore PRIVATE SQLite::SQLite3)
