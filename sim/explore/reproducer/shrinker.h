// Shrinker: holds the smallest failing run so far, and judges edits of it within a budget. The
// passes (shrink_passes.h, slow_passes.h) propose the edits.
//
//   Shrinker shrinker(runner, reproducer, options);
//   if (shrinker.begin().empty()) shrinker.try_to([](Reproducer& r) { r.script.clear_choice(); });
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/reproducer/shrink.h"
#include "sim/explore/reproducer/shrink_clock.h"
#include "sim/explore/reproducer/trial_pool.h"

namespace seedbed {

struct ShrinkEdit {
  std::function<void(Reproducer&)> apply;
  // What is left out moves everything after it, so a large step may lose the failure by chance. It
  // is then tried with this many other seeds for latencies and workload.
  int other_seeds = 0;
};

class Shrinker {
 public:
  // The arguments must outlive it.
  Shrinker(Runner& runner, const Reproducer& original, const ShrinkOptions& options);

  // Blocks. Checks that the original repeats and shows its failure. Returns why not, or an empty
  // string, also if the time is up.
  std::string begin();
  // Blocks. Makes the first of `edits` after which the run still fails, and returns its position.
  std::optional<size_t> try_first(const std::vector<ShrinkEdit>& edits);
  bool try_to(const std::function<void(Reproducer&)>& edit, int other_seeds = 0) {
    return try_first({{edit, other_seeds}}).has_value();
  }
  // Blocks. Of the lines without which the run passes, notes the one that changes the story last.
  void find_nearest_pass();
  // Blocks. Returns what `work`, which makes one run, returns in another process; an empty string
  // if the time ends first.
  std::string run_in_worker(const std::function<std::string(Runner&)>& work);

  const Reproducer& best() const { return best_; }
  const explore::ShrinkOutcome& best_outcome() const { return outcome_; }
  const ShrinkOptions& options() const { return options_; }
  uint64_t runs() const { return runs_; }
  const SnapshotUse& snapshots() const { return snapshots_; }
  std::chrono::nanoseconds spent() const { return clock_.spent(pool_ ? pool_->busy() : 1); }
  bool is_interrupted() const { return options_.interrupted && options_.interrupted(); }
  bool out_of_time() const { return must_stop() || has_spent_quarters(4); }
  // The turns of clients that are programs stay where they are when others are removed. Another
  // seed would move them all, so none is tried.
  bool takes_turns() const;
  void say(std::string_view stage) const;

 private:
  using Outcome = std::optional<explore::ShrinkOutcome>;  // nothing if the run was cut off

  bool must_stop() const;
  // Of the budgets of events and of runs.
  bool has_spent_quarters(uint64_t quarters) const {
    return (options_.events > 0 && events_ >= options_.events * quarters / 4) ||
           (options_.runs > 0 && runs_ >= options_.runs * quarters / 4);
  }
  explore::ShrinkTrial observed_trial(const Reproducer& candidate) const;
  // Runs the first of `trials`. The others may be needed next.
  Outcome run(const std::vector<explore::ShrinkTrial>& trials);
  size_t lookahead() const;
  bool stands_still_anyway(const Reproducer& candidate);
  bool original_could_work();
  bool could_work(const Reproducer& candidate);
  void adopt(Reproducer candidate, explore::ShrinkOutcome outcome);

  Runner& runner_;
  const Reproducer& original_;
  const ShrinkOptions& options_;
  mutable ShrinkClock clock_;
  const bool standstill_;  // what was found is that nothing gets done any more
  Reproducer first_;       // the original, with its operations listed
  Reproducer best_;
  explore::ShrinkOutcome outcome_;  // of `best_`
  std::optional<TrialPool> pool_;   // only for programs
  std::set<uint64_t> rejected_;     // hashes of trials of programs
  size_t rejections_in_a_row_ = 0;
  // Both leave out the runs that were made ahead in vain.
  uint64_t runs_ = 0;
  uint64_t events_ = 0;
  SnapshotUse snapshots_;
  std::optional<bool> original_could_work_;
};

}  // namespace seedbed
