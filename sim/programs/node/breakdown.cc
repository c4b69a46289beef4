#include "sim/programs/node/breakdown.h"

#include "sim/guest/deadlock.h"
#include "sim/run/plan/exec_names.h"

namespace seedbed::programs {

Breakdown breakdown_of(const ChildFailure& failure) {
  using enum Breakdown::Kind;
  const bool is_starved = dynamic_cast<const ChildStarved*>(&failure) != nullptr;
  const bool has_timers = dynamic_cast<const ChildNeverIdle*>(&failure) != nullptr;
  const auto* deadlock = dynamic_cast<const guest::Deadlock*>(&failure);
  return {.kind = is_starved   ? kNotTested
                  : has_timers ? kHasTimers
                               : kFailed,
          .what = failure.what(),
          .threads = deadlock == nullptr ? "" : deadlock->threads};
}

void break_down(Env& env, const Dialect& dialect, const Breakdown& breakdown) {
  if (!breakdown.threads.empty()) {
    env.scheduler().stream().emit({.kind = EventKind::kChoice,
                                   .node = env.self(),
                                   .name = exec_names::kThreads,
                                   .bytes = breakdown.threads});
  }
  dialect.emit(env, breakdown);
  env.scheduler().stop(RunEnd::kStopped);
}

}  // namespace seedbed::programs
