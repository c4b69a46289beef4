// A small run that breaks the same promise, found in a moment: what explains a violation.
//
//   if (const auto small = find_small_run(scenario, seed, result)) show(replay(runner, *small));
//
// The search is made in a process of its own, since code under test may crash or hang in worlds
// that nobody asked for.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// A second or two of a core.
inline constexpr uint64_t kSmallRunEvents = 1'000'000;

// Blocks. None if the run can not be made again, or nothing could be left out of it.
std::optional<Reproducer> find_small_run(const Scenario& scenario, uint64_t seed,
                                         const RunResult& result,
                                         uint64_t events = kSmallRunEvents);

}  // namespace seedbed
