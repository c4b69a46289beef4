#include "sim/run/native/run_memory.h"

#include <sys/resource.h>

#include <algorithm>

#include "sim/core/arena/arena_scan.h"
#include "sim/core/crash/crash_trap.h"
#include "sim/core/guard.h"
#include "sim/run/defaults.h"
#include "sim/run/native/failed_code.h"
#include "sim/run/native/globals.h"
#include "sim/run/plan/subject.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// Destroying the processes unwinds their fibers, as a crash of their nodes would.
void destroy(Simulation* simulation, RunResult& result) {
  if (simulation->has_crashed()) return;
  const std::optional<Crash> crash = trap_crash([=] { delete simulation; }, TrapScope::kAllCode);
  if (!crash || result.verdict == Verdict::kViolation) return;
  const RunArena::Outside outside;
  result.run_end = crash->end;
  result.end_message = "when the run was over and its processes were destroyed: " + crash->sentence;
  decide_by_checks(result);
  result.diagnosis = diagnosis_of_failure(crash->end, {.frames = crash->frames}, "");
}

size_t peak_resident_bytes() {
  const ChildDoor door;
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return static_cast<size_t>(usage.ru_maxrss) << 10;
}

class HeapBound final : public EventSink {
 public:
  HeapBound(Scheduler& scheduler, size_t bytes)
      : scheduler_(scheduler), bound_(peak_resident_bytes() + bytes) {}

  EventKinds interests() const override { return EventKinds(EventKind::kSend, EventKind::kInvoke); }
  void on_event(const TraceEvent& /*event*/) override {
    constexpr uint64_t kEventsPerLook = 256;
    if (++events_ % kEventsPerLook != 0 || scheduler_.end() != RunEnd::kRunning) return;
    if (peak_resident_bytes() > bound_) scheduler_.stop(RunEnd::kMemoryLimit);
  }

 private:
  Scheduler& scheduler_;
  size_t bound_;
  uint64_t events_ = 0;
};

}  // namespace

std::unique_ptr<EventSink> bound_on_heap(Scheduler& scheduler, size_t bytes) {
  return std::make_unique<HeapBound>(scheduler, bytes);
}

bool may_change_globals(const Scenario& scenario) {
  const std::vector<ComponentSpec>& components = scenario.protocol->components;
  if (components.empty())
    return !scenario.protocol->has_no_globals && !subject_of(scenario).has_processes;
  return !std::ranges::all_of(
      components, [](const ComponentSpec& one) { return one.protocol->has_no_globals; });
}

GlobalsWatch::GlobalsWatch(const Scenario& scenario) : is_watching_(may_change_globals(scenario)) {
  if (is_watching_) Globals::of_process().begin_run();
}

GlobalsWatch::~GlobalsWatch() {
  if (is_watching_) Globals::of_process().end_run();
}

ArenaOptions arena_options_of(const Scenario& scenario) {
  const int64_t limit_mib = VALUE_OR_DEFAULT(scenario.data.limits(), memory_mib);
  return {.limit = static_cast<size_t>(limit_mib) << 20,
          .may_free_outside = may_change_globals(scenario)};
}

void end_run_in_arena(Simulation* simulation, const Scenario& scenario, StackPool& stacks,
                      RunResult& result) {
  if (may_change_globals(scenario) || !RunArena::enabled()) {
    {
      const RunArena::Inside inside;
      destroy(simulation, result);
    }
    if (is_reached_from_outside({stacks.begin(), stacks.bytes()})) RunArena::retire();
  }
  stacks.release_all();
  RunArena::reset();
}

void end_run_on_heap(std::unique_ptr<Simulation> simulation, const Scenario& scenario,
                     StackPool& stacks, RunResult& result) {
  if (subject_of(scenario).has_processes) return;
  destroy(simulation.release(), result);
  stacks.release_all();
}

}  // namespace seedbed
