// Turns the files of options.examples into requests. See docs/reference/request_files.md.
//
//   read_request_files(scenario, {.folder = "shop", .place = "compose.yaml:9"}, nullptr);
#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "sim/os/process/variables.h"
#include "sim/programs/plan/service_ports.h"
#include "sim/programs/requests/trial_result.pb.h"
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
// scenario must not share its options. If a file has a runner, the requests of all files are those
// of `recording`; without one, that file has none, and the result is false. Throws ConfigError.
bool read_request_files(Scenario& scenario, const RequestSources& sources,
                        const Examples* recording);

// True if a file of `scenario` has a runner. Throws ConfigError if this machine lacks that.
bool needs_recording(const Scenario& scenario, const RequestSources& sources);

// Starts the services of `completed` in a simulation, and sends the requests of the files of
// `scenario` once. The result has `recording` or `refusal`. Blocks; call it in a fork.
TrialResult record_request_files(const Scenario& scenario, const RequestSources& sources,
                                 const Scenario& completed);

}  // namespace seedbed::examples
