// Inspector: carries out an Inspection (sim/os/process/inspection.h) in a run with real servers.
// From its moment on, no fault begins and the other clients stand still. The servers go on, so that
// the command can ask them.
#pragma once

#include <map>

#include "sim/core/scheduler.h"
#include "sim/os/process/inspection.h"
#include "sim/programs/node/breakdown.h"
#include "sim/run/protocol.h"
#include "sim/run/roles/run_hold.h"

namespace seedbed::programs {

class Machine;

class Inspector final : public EventSink, private Action {
 public:
  // Watches the events of `scheduler` from now on. `inspection` must outlive the run.
  Inspector(Scheduler& scheduler, const Setup& setup, Inspection& inspection);
  ~Inspector() override;

  void on_event(const TraceEvent& event) override;

  // A machine has booted, or is being destroyed.
  void add(Machine& machine);
  void remove(const Machine& machine);

  bool holds_back(const Machine& machine) const;
  // Ends the inspection if `breakdown` concerns its command.
  void note_breakdown(const Machine& machine, const Breakdown& breakdown);
  // The run will be repeated from its start.
  void abandon();

 private:
  void become_due();
  void fire() override;
  void start_command();
  // Blocks.
  void run_command(Machine& machine);

  Scheduler& scheduler_;
  Inspection& inspection_;
  std::shared_ptr<RunHold> hold_;
  Machine* machine_ = nullptr;  // of the inspected node, while that is up
  bool has_fired_ = false;
};

}  // namespace seedbed::programs
