// VariantRunner: runs of real servers whose scripts lack lines of an earlier one, as the shrinker
// and `explain` make them. Each continues the nearest snapshot before its first missing line.
//
//   VariantRunner variants;
//   const DatedScript base = variants.run(scenario, seed, {.script = &script}).lines;
//   RunResult result = variants.run(scenario, seed, {.script = &shorter}, base).result;
//
// Snapshots are only a cache: the result is that of Runner::run().
#pragma once

#include <chrono>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "sim/run/branch/branch_messages.h"
#include "sim/run/branch/program_control.h"
#include "sim/run/run.h"

namespace seedbed {

class VariantRunner {
 public:
  // Blocks. `resolved` has real servers. Of `options`, the script must be set, and only `enough`
  // and the watchers count beside it. These see the events when the run has ended. `base` only says
  // where snapshots would serve, so its times may be guesses.
  VariantRun run(const Scenario& resolved, uint64_t seed, const RunOptions& options,
                 const DatedScript& base = {});

  uint64_t runs_from_snapshots() const { return runs_from_snapshots_; }
  // Why the last snapshot that failed did so; as a rule empty.
  const std::string& obstacle() const { return obstacle_; }

 private:
  struct Snapshot {
    uint64_t key = 0;  // a hash of the scenario, the seed and the options
    DatedScript lines;
    Time time{};
    std::unique_ptr<PausedRun> paused = nullptr;
    // Real times: to take it, and what a later snapshot would have saved its runs.
    std::chrono::nanoseconds cost{};
    std::chrono::nanoseconds wasted{};
  };
  struct Request;

  std::optional<VariantRun> run_from_snapshot(const Request& request);
  // Moves the snapshot for `request` to the front. Its run differs from `base` from `parting` on.
  void choose_snapshot(const Request& request, const DatedScript& base, Time parting);
  void take_snapshot(const Request& request, const DatedScript& base, Time time);

  StackPool stacks_;
  std::list<Snapshot> snapshots_;  // the most recently used first
  size_t failures_in_a_row_ = 0;
  uint64_t runs_from_snapshots_ = 0;
  std::string obstacle_;
};

}  // namespace seedbed
