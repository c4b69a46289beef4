seedbed_library(servers
  DEPENDS seedbed::core seedbed::child seedbed::guest seedbed::world seedbed::fault
          seedbed::history seedbed::check seedbed::workload seedbed::run seedbed::programs
  WARM)
target_link_libraries(seedbed_servers PRIVATE re2 $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
