// TrialPool: makes the shrinker's runs of programs in worker processes. The caller gets one outcome
// at a time, while spare workers run the trials that it expects to need next. So the number of
// workers changes only how long it waits.
//
//   TrialPool pool(runner, original, 8, is_late);
//   const auto outcome = pool.run({needed, perhaps_next});
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/reproducer/shrink_trial.h"
#include "sim/explore/worker_process.h"

namespace seedbed {

class TrialPool {
 public:
  // `runner` and `original` must outlive the pool. With 0 `workers`, each core gets one.
  TrialPool(Runner& runner, const Reproducer& original, size_t workers,
            std::function<bool()> must_stop);
  ~TrialPool();

  size_t capacity() const { return capacity_; }
  size_t busy() const;  // the workers that have a trial
  // Later trials are variants of `best`, whose run had this `outcome`.
  void set_base(const Reproducer& best, const explore::ShrinkOutcome& outcome);
  // Blocks. `trials` are serialised ShrinkTrials. Returns the outcome of the first, or nothing as
  // soon as `must_stop` holds. Throws the ConfigError of that run.
  std::optional<explore::ShrinkOutcome> run(const std::vector<std::string>& trials);

 private:
  // Workers live for many runs, because they cache started programs, data images and snapshots.
  struct Slot {
    explicit Slot(const WorkerProcess::Work& work) : process(work) {}
    WorkerProcess process;
    std::string trial;  // empty while the worker is idle
  };

  void start_if_possible(const std::string& trial);
  bool collect_one();
  void serve(const MessageSocket& parent);

  Runner& runner_;
  const Reproducer& original_;
  size_t capacity_;
  std::function<bool()> must_stop_;
  std::string base_;  // a serialised ShrinkTrial with only that field
  std::list<Slot> slots_;
  std::map<std::string, explore::ShrinkOutcome> finished_;  // by trial
};

}  // namespace seedbed
