// StartPause: the pause at the first thread of an `exec` command, in which a run that has begun as
// the first seed of its group turns to its own seed. See sim/run/branch/command_start.h.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/snapshot/first_thread.h"
#include "sim/programs/node/machine.h"
#include "sim/run/branch/command_start.h"

namespace seedbed::servers {

class StartPause {
 public:
  explicit StartPause(std::shared_ptr<CommandStart> start) : start_(std::move(start)) {}

  // Call it between the boot of `machine` and its first command. This object must outlive it.
  void prepare(programs::Machine& machine);
  // Call it after each slice. Returns true once, when the caller is to call sit_out().
  bool begins();
  // Blocks. The caller then wakes the programs.
  void sit_out(programs::Machine& machine);

 private:
  std::shared_ptr<CommandStart> start_;
  std::optional<guest::FirstThread> first_thread_;
  std::optional<ProgramScope> trial_scope_;  // hides a trial from the observers
};

}  // namespace seedbed::servers
