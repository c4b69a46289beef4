#include "sim/os/supervisor/stalls/stall_experiment.h"

#include <algorithm>

#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/java_pins.h"
#include "sim/os/supervisor/stalls/stalls.h"

namespace seedbed::guest {
namespace {

// A wait that has more than half of the interval left has begun again.
Duration switch_interval_behind(const Kernel& kernel, const Thread& stalled) {
  for (const KnownRuntime& runtime : known_runtimes()) {
    const Duration interval = runtime.switch_interval;
    const auto has_asked = [&](const Thread* other) {
      if (!other->futex || !other->wait.deadline) return false;
      const Duration left = kernel.time_until(*other->wait.deadline);
      return left > interval / 2 && left <= interval;
    };
    const auto is_that_one = [&](const KnownRuntime& other) { return &other == &runtime; };
    if (interval > Duration::zero() &&
        std::ranges::any_of(kernel.threads_of(stalled.process), has_asked) &&
        uses_runtime(stalled.tracee.id(), is_that_one))
      return interval;
  }
  return {};
}

}  // namespace

StallPlan StallExperiment::plan_instead_of(StallPlan drawn) {
  const StallExperiment* const self = ProgramScope::inputs().stall_experiment;
  if (self == nullptr || !self->has_more_places_ || drawn.kinds == 0) return drawn;
  drawn.kinds |= StallPlan::kSync;
  drawn.one_place_in = 1;
  return drawn;
}

Duration StallExperiment::arrive(const Kernel& kernel, const Thread& thread) {
  if (kernel.calls < calls_) {  // the run has begun again, because of a spin loop
    places_.clear();
    stalls_.clear();
    unfinished_.clear();
    late_threads_.clear();
  }
  const auto late = late_threads_.find(thread.id);
  if (late != late_threads_.end() && late->second.runs.empty())
    late->second.runs = users_place_of(kernel, thread);
  calls_ = kernel.calls;
  places_.push_back({.thread = thread.id, .time = kernel.now()});
  return places_.size() == added_.place + 1 ? added_.length : Duration();
}

void StallExperiment::note_end_of_sleep(const Kernel& kernel, const Thread& thread) {
  if (!thread.last_call.ends_with("nanosleep")) return;
  for (const size_t position : unfinished_) {
    const int stalled = places_[stalls_[position].place].thread;
    std::string& sleep = late_threads_.at(stalled).sleep;
    if (stalled != thread.id && sleep.empty()) sleep = users_place_of(kernel, thread);
  }
}

bool StallExperiment::holds(const Kernel& kernel, Thread& thread) {
  StallExperiment* const self = ProgramScope::inputs().stall_experiment;
  if (self == nullptr) return false;
  const Duration added = self->arrive(kernel, thread);
  if (self->describes_) self->note_end_of_sleep(kernel, thread);
  std::erase_if(self->unfinished_, [&](size_t position) {
    ChosenStall& stall = self->stalls_[position];
    if (self->places_[stall.place].thread != thread.id) return false;
    stall.switch_interval = switch_interval_behind(kernel, thread);
    return true;
  });
  if (added > Duration::zero()) thread.held_until = kernel.now() + added;
  return added > Duration::zero();
}

Duration StallExperiment::length_at(const Kernel& kernel, const std::string& point, uint64_t visit,
                                    Duration chosen) {
  StallExperiment* const self = ProgramScope::inputs().stall_experiment;
  if (self == nullptr || kernel.current == nullptr) return chosen;
  const Duration added = self->arrive(kernel, *kernel.current);
  if (chosen > Duration::zero()) {
    self->last_chosen_ = {point, visit};
    self->unfinished_.push_back(self->stalls_.size());
    self->stalls_.push_back({.point = point, .visit = visit, .place = self->places_.size() - 1});
    const Thread& late = *kernel.current;
    if (self->describes_) {
      self->late_threads_.try_emplace(late.id,
                                      LateThread{late.lineage, users_place_of(kernel, late), ""});
    }
  }
  return chosen + added;
}

void StallExperiment::note_stall(const Thread& thread) {
  static_assert(kMaxPins == arch::kDebugRegisters);
  StallExperiment* const self = ProgramScope::inputs().stall_experiment;
  if (self != nullptr && self->lists_pins_)
    self->pins_[self->last_chosen_] = points_for_pin(thread);
}

}  // namespace seedbed::guest
