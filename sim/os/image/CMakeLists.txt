seedbed_library(image DEPENDS seedbed::core seedbed::child seedbed::guest
  protobuf::libprotobuf WARM)
# Linked by name, so that a project that runs no programs configures without them.
target_link_libraries(seedbed_image PRIVATE
  archive sodium $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
