seedbed_library(servers
  DEPENDS seedbed::core seedbed::child seedbed::guest seedbed::world seedbed::fault
          seedbed::history seedbed::check seedbed::workload seedbed::run seedbed::programs
          seedbed::examples seedbed::runners
  WARM)
target_link_libraries(seedbed_servers PRIVATE re2 $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
find_package(SQLite3 REQUIRED)
target_link_libraries(seedbed_servers PRIVATE
  $<IF:$<TARGET_EXISTS:SQLite3::SQLite3>,SQLite3::SQLite3,SQLite::SQLite3>)
seedbed_text_files(seedbed_servers seedbed::servers database_scripts
  ${CMAKE_CURRENT_SOURCE_DIR}/examples/scripts
  list_mariadb.sql list_postgres.sql list_sqlite.sql log_mariadb.sql log_postgres.sql
  read_redis.lua skip_mariadb.sql skip_postgres.sql start_mariadb.sql start_postgres.sql)
