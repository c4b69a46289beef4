#include "sim/programs/node/breakdown.h"

namespace seedbed::programs {

Breakdown breakdown_of(const ChildFailure& failure) {
  using enum Breakdown::Kind;
  const bool is_starved = dynamic_cast<const ChildStarved*>(&failure) != nullptr;
  const bool has_timers = dynamic_cast<const ChildNeverIdle*>(&failure) != nullptr;
  return {.kind = is_starved   ? kNotTested
                  : has_timers ? kHasTimers
                               : kFailed,
          .what = failure.what()};
}

void break_down(Env& env, const Dialect& dialect, const Breakdown& breakdown) {
  dialect.emit(env, breakdown);
  env.scheduler().stop(RunEnd::kStopped);
}

}  // namespace seedbed::programs
