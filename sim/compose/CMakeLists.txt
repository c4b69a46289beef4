seedbed_library(compose
  DEPENDS seedbed::core seedbed::child seedbed::formats seedbed::run seedbed::program_plan COLD)
# Linked by name, so that a project that reads no Compose file configures without it.
target_link_libraries(seedbed_compose PRIVATE yaml)
