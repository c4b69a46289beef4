#include "sim/programs/node/shared_run.h"

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "sim/core/guard.h"
#include "sim/fault/catalogue.h"
#include "sim/fault/program_faults.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/real_deadline.h"
#include "sim/programs/node/fired_fault.h"
#include "sim/programs/node/inspector.h"
#include "sim/programs/node/status_writer.h"
#include "sim/programs/node/supervision.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/start_date.h"

namespace seedbed::programs {
namespace {

class StopAtDeadline final : public EventSink {
 public:
  explicit StopAtDeadline(Scheduler& scheduler) : scheduler_(scheduler) {}

  void on_event(const TraceEvent& /*event*/) override {
    const ChildDoor door;  // for the real clock
    if (scheduler_.end() == RunEnd::kRunning && ProgramScope::inputs().deadline->strike())
      scheduler_.stop(RunEnd::kStopped);
  }

 private:
  Scheduler& scheduler_;
};

}  // namespace

SharedRun::SharedRun(Scheduler* scheduler, const Setup& setup, NodeOptions node_options)
    : options(std::move(node_options)),
      plan(plan_of(*setup.scenario, setup.options)),
      programs(run_state_of(setup)),
      phase(setup.views->get<SetupPhase>(scheduler)),
      attempt(setup.views->get<Attempt>()),
      counts(setup.views->get<ProgramCounts>()),
      mounts(setup.scenario->directory()),
      certificates(programs->log(), start_of_wall_clock(*setup.scenario)),
      looks(setup.views->get<LateLooks>(setup)),
      node_got_ready(*scheduler),
      scheduler_(*scheduler),
      setup_(setup) {
  scheduler->stream().watch(*this);
  scheduler->stream().watch(orphans);
  looks->extend_run(*scheduler);
  if (ProgramScope::inputs().inspection != nullptr && options.data)
    inspector = std::make_shared<Inspector>(*scheduler, setup, *ProgramScope::inputs().inspection);
  if (RunStatus* const status = ProgramScope::inputs().status) {
    status_writer_ = make_status_writer(*this, setup, *status);
    scheduler->stream().watch(*status_writer_);
  }
  if (ProgramScope::inputs().deadline == nullptr) return;
  stop_at_deadline_ = std::make_unique<StopAtDeadline>(*scheduler);
  scheduler->stream().watch(*stop_at_deadline_);
}

Time SharedRun::end_of_faults() const {
  return kStart + phase->origin() + faults_end(*setup_.scenario) +
         setup_.views->get<ProgramFaults>()->prolongation;
}

Time SharedRun::await_healing(Duration delay) const {
  if (has_setup_phase(*setup_.scenario)) phase->await_end();
  return await_moving_end([this] { return end_of_faults(); },
                          [&](Time end) {
                            if (end + delay > scheduler_.now())
                              scheduler_.sleep(end + delay - scheduler_.now());
                          });
}

void SharedRun::show(std::string_view source, std::string_view text) const {
  if (!options.shows_logs || !attempt->shows(scheduler_.stream().count() + 1)) return;
  const int64_t milliseconds = (scheduler_.now() - kStart) / 1ms;
  const ChildDoor door;
  fmt::print(stderr, "{:5}.{:03} {:<3} {}\n", milliseconds / 1000, milliseconds % 1000, source,
             text);
}

EventKinds SharedRun::interests() const {
  using enum EventKind;
  return EventKinds(kStart, kCrash, kDiskComplete, kDurable, kFaultBegin, kFaultEnd, kFault, kDrop);
}

void SharedRun::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kStart) {
    nodes[event.node].had_disk_error = false;
  } else if (event.kind == EventKind::kCrash) {
    nodes[event.node].lost_power |= event.bytes != kProcessKilled;
  } else if (event.kind == EventKind::kDiskComplete) {
    const auto is = [&](Error error) { return event.value == static_cast<uint64_t>(error) + 1; };
    if (is(Error::kIo) || is(Error::kNoSpace))
      mark_users_of_disk(event.node, &NodeState::had_disk_error);
  } else if (event.kind == EventKind::kDurable) {
    nodes[event.node].has_stored = true;
  } else if (event.kind == EventKind::kFault || event.kind == EventKind::kDrop) {
    has_had_fault |= shows_fired_fault(event);
  } else if (const FaultInfo* fault = find_fault(event.name)) {
    const bool begins = event.kind == EventKind::kFaultBegin;
    has_had_fault = true;
    show("==", fmt::format("{} {}: {}", event.name, begins ? "begins" : "ends", event.bytes));
    if (takes_disks(fault->cost)) mark_users_of_disk(event.node, &NodeState::disk_is_damaged);
  }
}

void SharedRun::mark_users_of_disk(NodeId node, bool NodeState::*flag) {
  nodes[node].*flag = true;
  for (const auto& [name, machine] : machines) {
    if (!machine.nodes().contains(node)) continue;
    for (const NodeId neighbour : machine.nodes()) nodes[neighbour].*flag = true;
  }
}

}  // namespace seedbed::programs
