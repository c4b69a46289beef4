// Brancher: runs that share a prefix. It keeps snapshots of the world at the times where runs
// branch, so that a later run with the same prefix starts there.
//
//   Brancher brancher(runner);
//   const auto trunk = make_trunk(reproducer.scenario, reproducer.seed, reproducer.script);
//   const run::Branch fresh = fresh_branch(trunk->scenario, kStart + 3s, /*seed=*/1);
//   RunResult result = brancher.run(trunk, {fresh});
//
// Snapshots are only a cache: the result is that of Runner::run() with script_of(*trunk, branches).
// A snapshot is a copy of the arena or, for programs, a set of processes (program_brancher.h).
// Without one, as in sanitizer builds, a run replays its prefix.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "sim/run/branch/step.h"
#include "sim/run/run.h"

namespace seedbed {

class ProgramBrancher;
class Simulation;

// A run from which others branch.
struct Trunk {
  Scenario scenario;  // resolved
  uint64_t seed = 0;
  run::Script script;  // its first branch, if any, is at the start and changes nothing
};

// The branches of `script` are dropped: pass those that are wanted to Brancher::run().
std::shared_ptr<const Trunk> make_trunk(Scenario resolved, uint64_t seed, run::Script script = {});

// The script of the run that follows `branches` from the trunk.
run::Script script_of(const Trunk& trunk, const std::vector<run::Branch>& branches);

// A branch after which faults and timing are drawn from `seed`, with the odds of the scenario. At
// kStart and with the seed of the trunk, it gives the run that has no script.
run::Branch fresh_branch(const Scenario& resolved, Time from, uint64_t seed);

struct BranchOptions {
  // The run is stopped at this time, and judged as far as it got.
  Time until = kNever;
  // Sees the steps after the last branch; may be null.
  StepWatcher* watcher = nullptr;
  // Later runs will differ only in their last branch. Otherwise programs get a snapshot only when a
  // prefix is asked for again.
  bool expects_siblings = false;
  // As in RunOptions. None may be due before the last branch.
  FaultPlan more_faults = {};
  // A run of programs is stopped soon after a read of this key that follows a crash.
  std::optional<std::string> until_read_of = std::nullopt;
};

class Brancher {
 public:
  struct Statistics {
    uint64_t saved = 0;  // snapshots
    uint64_t restored = 0;
    uint64_t events_skipped = 0;  // by starting from snapshots
    // Why the last run of programs could not use the snapshot that was due; as a rule empty.
    std::string obstacle;
  };

  // The least recently used snapshots go when all together hold more than `max_bytes`.
  // Those of programs may hold four times as much.
  explicit Brancher(Runner& runner, size_t max_bytes = size_t{192} << 20);
  ~Brancher();

  // `branches` are in order of time. `runner` may be used between two calls.
  RunResult run(const std::shared_ptr<const Trunk>& trunk, const std::vector<run::Branch>& branches,
                const BranchOptions& options = {});

  const Statistics& statistics() const { return statistics_; }

 private:
  friend class ProgramBrancher;

  // The trunk, a hash of the branches that were followed, and the time.
  using Key = std::tuple<const Trunk*, uint64_t, Time>;
  struct Snapshot {
    Key key;
    std::shared_ptr<const Trunk> trunk;  // the world points into it
    Simulation* simulation = nullptr;    // an address in the arena
    std::vector<std::byte> arena;
    StackPool::Saved stacks;

    size_t bytes() const { return arena.size() + stacks.frames.size(); }
  };

  // Key i names the world just before branch i.
  static std::vector<Key> keys_of(const Trunk& trunk, const std::vector<run::Branch>& branches);
  RunResult run_in_arena(const std::shared_ptr<const Trunk>& trunk,
                         const std::vector<run::Branch>& branches, const BranchOptions& options);
  // Restores the latest snapshot with the trunk and hash of `key` that is no later. Null if there
  // is none.
  Simulation* restore(const Key& key);
  void save(const Key& key, const std::shared_ptr<const Trunk>& trunk, Simulation& simulation);

  Runner& runner_;
  size_t max_bytes_;
  size_t bytes_ = 0;
  std::list<Snapshot> snapshots_;  // the most recently used first
  std::map<Key, std::list<Snapshot>::iterator> by_key_;
  Statistics statistics_;
  std::unique_ptr<ProgramBrancher> programs_;  // for all runs without an arena
};

}  // namespace seedbed
