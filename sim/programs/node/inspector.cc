#include "sim/programs/node/inspector.h"

#include "sim/programs/node/machine.h"

namespace seedbed::programs {

Inspector::Inspector(Scheduler& scheduler, const Setup& setup, Inspection& inspection)
    : scheduler_(scheduler), inspection_(inspection), hold_(setup.views->get<RunHold>()) {
  scheduler.stream().watch(*this);
  if (!inspection.event) scheduler.schedule(*this, std::max(inspection.time, scheduler.now()));
}

Inspector::~Inspector() { scheduler_.cancel(*this); }

void Inspector::on_event(const TraceEvent& event) {
  if (event.index != inspection_.event) return;
  become_due();
  scheduler_.schedule(*this, scheduler_.now());  // a watcher must not change the world
}

void Inspector::become_due() {
  inspection_.due_at = scheduler_.now();
  hold_->is_held = true;
  scheduler_.extend_time_limit(scheduler_.now() + 2 * Inspection::kTimeLimit);
}

// Fires at the moment, and again when the time is up.
void Inspector::fire() {
  if (std::exchange(has_fired_, true)) {
    inspection_.obstacle = inspection_.started_at ? "did not end within two minutes of virtual time"
                                                  : "could not start, because the node stays down";
    return scheduler_.stop(RunEnd::kStopped);
  }
  become_due();
  hold_->end_faults();
  scheduler_.schedule_in(*this, Inspection::kTimeLimit);
  start_command();
}

void Inspector::add(Machine& machine) {
  if (machine.env().self() != inspection_.node) return;
  machine_ = &machine;
  if (has_fired_) start_command();
}

void Inspector::remove(const Machine& machine) {
  if (machine_ == &machine) machine_ = nullptr;
}

bool Inspector::holds_back(const Machine& machine) const {
  return inspection_.due_at && machine.role().client() && machine.env().self() != inspection_.node;
}

void Inspector::note_breakdown(const Machine& machine, const Breakdown& breakdown) {
  if (&machine != machine_ || !inspection_.started_at) return;
  if (breakdown.command != inspection_.line && !machine.has_pump_ended()) return;
  inspection_.obstacle = breakdown.what;
  scheduler_.stop(RunEnd::kStopped);
}

void Inspector::abandon() {
  inspection_.due_at = inspection_.started_at = std::nullopt;
  inspection_.output.clear();
}

void Inspector::start_command() {
  if (machine_ == nullptr) return;
  machine_->env().spawn("inspection", [this, &machine = *machine_] { run_command(machine); });
}

void Inspector::run_command(Machine& machine) {
  machine.recover_from_breakdown();
  inspection_.started_at = scheduler_.now();
  inspection_.output.clear();  // of an incarnation that has crashed meanwhile
  const std::shared_ptr<Job> job = machine.start({.line = inspection_.line,
                                                  .directory = machine.plan().command.directory,
                                                  .is_logged = false});
  const auto collector = [this](int descriptor) {
    return [this, descriptor](std::string_view bytes) {
      inspection_.output.emplace_back(descriptor, bytes);
    };
  };
  job->command->output->on_append = collector(1);
  job->command->errors->on_append = collector(2);
  machine.wait_until([&] { return job->status.has_value(); });
  inspection_.status = job->status;
  scheduler_.stop(RunEnd::kStopped);
}

}  // namespace seedbed::programs
