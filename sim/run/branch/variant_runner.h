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
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/run/branch/branch_messages.h"
#include "sim/run/branch/snapshot_cache.h"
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
  const std::string& obstacle() const { return snapshots_.last_obstacle(); }

 private:
  static constexpr size_t kMaxBytes = size_t{768} << 20;

  struct Prefix {
    uint64_t key = 0;  // a hash of the scenario, the seed and the options
    DatedScript lines;
    Time time{};
    // Real times: to take its snapshot, and what a later snapshot would have saved its runs.
    std::chrono::nanoseconds cost{};
    std::chrono::nanoseconds wasted{};
  };
  using Entry = SnapshotCache<Prefix>::Entry;
  struct Request;

  std::optional<VariantRun> run_from_snapshot(const Request& request);
  // The run of `request` differs from `base` from `parting` on. After a failure, the entries that
  // these return have no snapshot.
  Entry& choose_snapshot(const Request& request, const DatedScript& base, Time parting);
  Entry& take_snapshot(const Request& request, const DatedScript& base, Time time);

  StackPool stacks_;
  SnapshotCache<Prefix> snapshots_{kMaxBytes};
  uint64_t runs_from_snapshots_ = 0;
};

}  // namespace seedbed
