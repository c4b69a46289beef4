// The costs of one run: its messages, bytes, syncs, latency, idle traffic and stored bytes. They
// follow from the events alone, so the same run has the same costs on every machine.
//
//   const RunCosts costs = measure_costs(runner, scenario, seed);
//   costs.values.at({"messages per operation", ""})
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/run/run.h"

namespace seedbed {

// The only cost whose parts, the types of message, are judged on their own.
inline constexpr std::string_view kMessagesCost = "messages per operation";

struct CostName {
  std::string cost;  // with its unit: "bytes per operation"
  std::string part;  // a type of message, or a file; empty for the whole

  auto operator<=>(const CostName&) const = default;
};

struct RunCosts {
  RunResult result;
  // A part that is absent is zero. A whole is absent if the run cannot show it, such as the latency
  // of a function that never succeeded.
  std::map<CostName, double> values;
};

// Blocks.
RunCosts measure_costs(Runner& runner, const Scenario& scenario, uint64_t seed);

}  // namespace seedbed
