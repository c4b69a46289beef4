#include "sim/programs/channels/late_looks.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/programs/plan/program_plan.h"

namespace seedbed::programs {

LateLooks::LateLooks(const Setup& setup)
    : setup_(setup), patience_(plan_of(*setup.scenario, setup.options).patience) {}

std::string LateLooks::mention_of_patience() const {
  if (patience_ == Duration::zero()) return "";
  return fmt::format(" (Seedbed looks for up to {} s after the faults: see limits.look_again_ms)",
                     patience_ / 1s);
}

void LateLooks::extend_run(const Scheduler& scheduler) {
  scheduler_ = &scheduler;
  if (patience_ == Duration::zero()) return;
  hold_ = setup_.views->get<RunHold>();
  hold_->patience = patience_;
}

bool LateLooks::may_look_again(Time healing) const {
  return hold_ != nullptr && scheduler_->now() < healing + patience_ && !hold_->has_violation();
}

// A look comes at most a fifth later than the state, and ten minutes take about thirty looks.
Duration LateLooks::pause_after(Time healing, Duration at_least) const {
  constexpr int kGrowth = 5;
  const Duration waited = scheduler_->now() - healing;
  return std::max(at_least, std::min(waited / kGrowth, patience_ - waited));
}

Duration LateLooks::long_pause_after(Time healing) const {
  const Duration waited = scheduler_->now() - healing;
  return std::max<Duration>(1s, std::min<Duration>(2 * waited + 5s, patience_ - waited));
}

}  // namespace seedbed::programs
