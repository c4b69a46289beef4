// The options of Raft's scenarios: their defaults, ranges, and the combinations that cannot work.
#pragma once

#include <optional>
#include <vector>

#include "protocols/raft/raft.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::raft {

const wire::Options& default_options();
std::vector<OptionSpec> option_specs();
// ProtocolSpec::objects_to.
std::optional<Objection> objection_to(const Setup& setup);
// For ProtocolSpec::unmet_timing.
std::optional<Objection> unmet_timing(const Setup& setup);

}  // namespace seedbed::raft
