// workload { vary: true }: each seed draws the shape of the workload of clients that are programs.
//
// A loaded scenario has a `draw` block for it. See docs/reference/varied_workloads.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/run/protocol.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

inline constexpr int32_t kMaxVariedValueBytes = 64 << 20;
// The observation with which a library names an operation that the run leaves out.
inline constexpr std::string_view kOmittedOperation = "omitted operation";

// Adds the draws, unless the scenario does not vary, has them, or is resolved.
void imply_varied_workload(run::Scenario& data);

// Objects if the fields of a varied workload would have no effect.
std::optional<Objection> objection_to_varying(const run::Scenario& data);

}  // namespace seedbed
