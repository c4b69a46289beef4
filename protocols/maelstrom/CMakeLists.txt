seedbed_library(maelstrom
  DEPENDS seedbed::core seedbed::child seedbed::guest seedbed::world seedbed::history
          seedbed::check seedbed::workload seedbed::run seedbed::programs
  WARM)
target_link_libraries(seedbed_maelstrom PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
