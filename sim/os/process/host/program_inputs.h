// ProgramInputs: what a run of programs gets beside the fields of its scenario and its seed. They
// travel in Scenario::inputs, so hunts, the shrinker and snapshots pass them on unchanged.
//
//   own_inputs(scenario).strace = &strace;   // sim/run/roles/scenario_inputs.h
//   runner.run(scenario, seed);              // within it, ProgramScope::inputs() has them
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "sim/core/check.h"

namespace seedbed {

class HostView;
class RealDeadline;
class RunStatus;
class StderrTap;
struct Inspection;

namespace guest {
class BlockWatcher;
class DiskCallers;
class StallExperiment;
class Strace;
struct KeepFiles;
}  // namespace guest

struct ProgramInputs {
  // The files and variables of the programs. Null stands for those of this process.
  std::shared_ptr<const HostView> host;
  // Differs between views, and is 0 without one. It is part of the key of whatever is cached about
  // programs. use_host() in host_view.h sets both.
  uint64_t host_key = 0;

  // The observers. Each may be null, and otherwise must outlive the runs.
  guest::Strace* strace = nullptr;
  guest::StallExperiment* stall_experiment = nullptr;
  guest::BlockWatcher* block_watcher = nullptr;
  guest::DiskCallers* disk_callers = nullptr;
  guest::KeepFiles* keep_files = nullptr;
  Inspection* inspection = nullptr;
  StderrTap* stderr_tap = nullptr;
  RealDeadline* deadline = nullptr;
  RunStatus* status = nullptr;
};

inline constinit const ProgramInputs kDefaultProgramInputs;

// Hands the inputs of one scenario to the code deep in the supervisor, for one run or for one look
// at the scenario's files. Scopes nest, and an inner one inherits nothing.
class ProgramScope {
 public:
  // Null stands for the defaults.
  explicit ProgramScope(std::shared_ptr<const ProgramInputs> inputs)
      : inputs_(std::move(inputs)), outer_(std::exchange(current_, own())) {}
  ~ProgramScope() {
    CHECK(current_ == own());
    current_ = outer_;
  }
  ProgramScope(const ProgramScope&) = delete;
  ProgramScope& operator=(const ProgramScope&) = delete;

  // Those of the innermost scope, or else the defaults.
  static const ProgramInputs& inputs() { return *current_; }

 private:
  const ProgramInputs* own() const { return inputs_ ? inputs_.get() : &kDefaultProgramInputs; }

  static inline const ProgramInputs* current_ = &kDefaultProgramInputs;
  std::shared_ptr<const ProgramInputs> inputs_;
  const ProgramInputs* outer_;
};

}  // namespace seedbed
