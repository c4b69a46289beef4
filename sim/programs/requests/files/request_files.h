// Turns the files of options.examples into requests. See docs/reference/request_files.md.
//
//   read_request_files(scenario, {.folder = "shop", .ports = ports, .place = "compose.yaml:9"});
#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "sim/os/process/variables.h"
#include "sim/programs/requests/files/service_ports.h"
#include "sim/run/scenario.h"

namespace seedbed::examples {

struct RequestSources {
  std::filesystem::path folder;  // from which the paths count
  std::span<const ServicePorts> ports = {};
  // The variables of a Compose project for which the programs get made-up values, with those.
  Variables made_up_secrets = {};
  std::string place = {};  // where the scenario names the files
};

// Replaces `file` by `request` and `left_out`, and remembers the credentials as secrets. The
// scenario must not share its options. Throws ConfigError.
void read_request_files(Scenario& scenario, const RequestSources& sources);

}  // namespace seedbed::examples
