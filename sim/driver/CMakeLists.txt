# A lean program leaves out the second library (see tools/cli/common/partial_program.h).
file(GLOB optional CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
  bundle/*.cc examples/*.cc files/bundles.cc files/write_back.cc flaky/*.cc flaky/suite/*.cc
  load/cluster_faults.cc load/completion.cc load/compose_files.cc load/default_*.cc
  load/example_requests.cc load/json_file.cc)
seedbed_library(driver DEPENDS
  seedbed::core seedbed::child seedbed::formats seedbed::run seedbed::explore seedbed::report
  COLD EXCEPT ${optional})
seedbed_library(driver_optional DEPENDS
  seedbed::driver seedbed::run seedbed::guest seedbed::image seedbed::program_plan
  seedbed::compose seedbed::examples seedbed::runners
  COLD ONLY ${optional})
seedbed_link_optional(seedbed_driver seedbed::driver_optional)
target_link_libraries(seedbed_driver_optional PRIVATE
  $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
