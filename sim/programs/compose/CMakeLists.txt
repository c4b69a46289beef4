seedbed_library(compose
  DEPENDS seedbed::core seedbed::child seedbed::formats seedbed::run seedbed::program_plan COLD)
# Linked by name, so that a project that reads no Compose file configures without it.
target_link_libraries(seedbed_compose PRIVATE yaml)
seedbed_text_files(seedbed_compose seedbed::compose_file image_scripts
  ${CMAKE_CURRENT_SOURCE_DIR}/scripts
  make_mariadb.sh make_postgres.sh read_mariadb.sh read_postgres.sh read_redis.sh
  start_mariadb.sh start_postgres.sh configure_rabbitmq.sh read_rabbitmq.sh read_kafka.py
  read_mongodb.py read_nats.py start_kafka.py start_mongodb.py
  ../../../../scenarios/servers/rabbitmq/start.sh)
