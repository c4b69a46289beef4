// Checks for the systems that a protocol runs as components of its own (Env::start_component), such
// as a Raft group for each shard. A system may start at any time of the run, or never.
//
//   spec.checks = embedded_checks(raft_checks, [](const Setup& setup) {
//     return std::vector<Embedded>{{.name = "shard1", .setup = ..., .checks = &raft_checks}};
//   });
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

struct Embedded {
  std::string name;  // of its component
  Setup setup;       // the system as a run of its own, with views of its own
  const std::vector<CheckSpec>* checks = nullptr;
};
// Called once in a run.
using EmbeddedOf = std::function<std::vector<Embedded>(const Setup& setup)>;

// One check for each distinct name in `checks`. It judges every embedded system that has a check of
// that name, and a finding begins with the system's name.
std::vector<CheckSpec> embedded_checks(const std::vector<CheckSpec>& checks,
                                       const EmbeddedOf& systems_of);

// The event without the name of its outermost component. Any other event is returned as it is.
TraceEvent without_component(const TraceEvent& event);

}  // namespace seedbed
