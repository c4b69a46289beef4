// TrialRunner: runs trials of one scenario and seed. They all continue a snapshot of its start, and
// those with the same first requests can continue a later one.
//
//   runner.keep(trial, trial.before_size());
//   TrialResult result = runner.run(trial);
//
// Snapshots are only a cache: the result is that of a run from the start.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/core/stack_pool.h"
#include "sim/programs/requests/trial_feed.h"
#include "sim/run/branch/program_control.h"
#include "sim/run/scenario.h"

namespace seedbed::examples {

// All functions block.
class TrialRunner {
 public:
  // `stacks` must outlive this object.
  TrialRunner(Scenario scenario, uint64_t seed, StackPool& stacks);
  ~TrialRunner();

  TrialResult send_each_once() { return run(TrialOrder()); }
  TrialResult run(const Trial& trial);
  // Makes a run of its own, whose client does what `recorder` says.
  TrialResult record(const FileRecorder& recorder);
  // Takes a snapshot after that stage (trial_feed.h), because several trials will share it.
  void keep(const Trial& trial, int stage);

  // Why trials have run from the start; as a rule empty.
  const std::string& obstacle() const { return obstacle_; }

 private:
  class FedRun;
  using Stages = std::vector<std::string>;  // what decides each, from stage 1 on

  TrialResult run(const TrialOrder& order);
  // Leaves the snapshots that `stages` cannot continue. Returns false if there is none at all.
  bool go_back_for(const Stages& stages);
  void give_up(const std::exception& error);

  Scenario scenario_;
  uint64_t seed_;
  StackPool& stacks_;
  std::unique_ptr<PausedRun> snapshot_;
  std::vector<Stages> levels_;  // of the snapshots beyond that of the start
  int failures_ = 0;
  std::string obstacle_;
};

}  // namespace seedbed::examples
