#include "protocols/parts/calls/retries.h"

#include <algorithm>

#include "sim/core/check.h"

namespace seedbed::calls {

bool Retries::next() {
  if (deadline_ != kNoDeadline) {
    const Duration left = deadline_ - env_.now();
    if (left <= Duration::zero()) return false;
    timeout_ = std::min(left, policy_.attempt_timeout);
  }
  ++attempt_;
  return true;
}

AdaptiveTimeout Retries::adaptive_timeout() const {
  if (deadline_ == kNoDeadline) return {.least = policy_.attempt_timeout};
  return {.least = policy_.attempt_timeout, .most = std::max(deadline_ - env_.now(), timeout_)};
}

void Retries::back_off() {
  Duration pause = policy_.pause;
  if (Duration& bound = policy_.jitter; bound > Duration::zero()) {
    INVARIANT(policy_.site != nullptr, "a retry policy with jitter needs a site");
    const uint64_t drawn = env_.random(*policy_.site, static_cast<uint64_t>(bound.count()));
    pause += Duration(static_cast<int64_t>(drawn));
    bound = std::max(bound, std::min(2 * bound, policy_.longest_jitter));
  }
  env_.sleep(pause);
}

}  // namespace seedbed::calls
