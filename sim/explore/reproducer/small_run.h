// Quickly shrinks a failing run to a small one that violates the same check, to explain it.
//
//   if (const auto small = find_small_run(scenario, seed, result)) show(replay(runner, *small));
//
// The search runs in a child process, because code under test may crash or hang in trial runs.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// The search ends after a fixed number of runs, or after this many events in all of them.
inline constexpr uint64_t kSmallRunEvents = 1'000'000;

// True if the search would run out of processor time before it could remove anything.
bool is_too_slow_for_small_run(const Scenario& scenario, std::chrono::nanoseconds one_run);

// Blocks. Returns nullopt if the run cannot be reproduced or cannot be shrunk.
std::optional<Reproducer> find_small_run(const Scenario& scenario, uint64_t seed,
                                         const RunResult& result,
                                         uint64_t events = kSmallRunEvents);
// The same for a run that follows a script.
std::optional<Reproducer> find_small_run(const Reproducer& whole, const RunResult& result);

}  // namespace seedbed
