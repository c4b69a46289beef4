// The options of cockroach, and what follows from them and from the scenario's clocks.
#pragma once

#include <optional>
#include <vector>

#include "protocols/cockroach/options.pb.h"
#include "protocols/cockroach/server/settings.h"
#include "sim/run/protocol.h"

namespace seedbed::cockroach {

std::vector<OptionSpec> option_specs();
std::optional<Objection> objects_to(const Setup& setup);

inline const wire::Options& options_of(const Setup& setup) {
  return setup.options_as<wire::Options>();
}
ranges::Layout layout_of(const Setup& setup);
Settings settings_of(const Setup& setup);
// The scenario's clock faults stay within the maximum offset, even if they all add up.
Tolerance survives(const Setup& setup);

}  // namespace seedbed::cockroach
