// SeedRunner: runs the seeds of a hunt. Those that share a start (command_start.h) continue a
// snapshot of it, where that saves time.
//
//   SeedRunner seeds(runner, {.first = 1, .count = 200, .workers = 2});
//   RunResult result = seeds.run(scenario, 7);
//
// The result is that of Runner::run(), except that it names any obstacle to a snapshot among its
// probes. A run from a snapshot has no RunResult::programs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "sim/run/branch/snapshot_cache.h"
#include "sim/run/run.h"

namespace seedbed {

class SeedRunner {
 public:
  // The seeds that `workers` processes take in turn.
  struct Seeds {
    uint64_t first = 1;
    uint64_t count = 1;
    uint64_t workers = 1;
  };

  // `runner` must outlive this object.
  SeedRunner(Runner& runner, const Seeds& seeds) : runner_(runner), seeds_(seeds) {}

  // Blocks. `seed` is one of the Seeds.
  RunResult run(const Scenario& scenario, uint64_t seed);

 private:
  static constexpr size_t kMaxBytes = size_t{768} << 20;

  struct Prefix {
    uint64_t key = 0;  // of the start
    uint64_t seed_of_start = 0;
  };
  using Entry = SnapshotCache<Prefix>::Entry;

  // Null if the seed is to run from its start.
  Entry* find_or_take_snapshot(const Scenario& resolved, uint64_t seed);
  bool does_snapshot_pay(const Scenario& resolved, uint64_t seed);
  void take_snapshot(Entry& entry, const Scenario& resolved);
  std::optional<RunResult> resume(Entry& entry, const Scenario& resolved, uint64_t seed);

  Runner& runner_;
  Seeds seeds_;
  std::optional<StackPool> stacks_;  // made when a snapshot is first considered
  SnapshotCache<Prefix> snapshots_{kMaxBytes};
  bool has_confirmed_failure_ = false;  // a run from the start has repeated one from a snapshot
};

// One seed's run up to the point at which the plugin of a test runner asks for its test.
class TestStart {
 public:
  // Blocks, and takes a snapshot.
  TestStart(const Scenario& scenario, uint64_t seed);

  // Blocks. The result is that of Runner::run() with `test` as options.exec.test. Nothing if the
  // caller must make that run instead.
  std::optional<RunResult> run(const std::string& test);
  // Why there is no snapshot; as a rule empty.
  const std::string& obstacle() const { return snapshots_.last_obstacle(); }

 private:
  static constexpr size_t kMaxBytes = size_t{2} << 30;

  struct Prefix {};

  StackPool stacks_;
  SnapshotCache<Prefix> snapshots_{kMaxBytes};
};

}  // namespace seedbed
