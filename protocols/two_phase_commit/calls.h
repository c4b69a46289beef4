// How servers and clients call each other: again and again, until there is an answer or no time
// left.
#pragma once

#include <functional>

#include "protocols/parts/calls/retries.h"
#include "protocols/two_phase_commit/directory.h"
#include "sim/core/wait.h"
#include "sim/world/env.h"

namespace seedbed::two_phase_commit {

using calls::kNoDeadline;
// For one attempt.
inline constexpr Duration kAnswerTime = 120ms;

struct Repetition {
  Duration longest_pause = 400ms;
  std::function<bool()> is_abandoned;  // may be empty; true ends the attempts before the deadline
};

// Blocks until there is an answer, or until the deadline: then kTimeout, and nobody knows what
// happened. Between attempts are pauses that grow, and that chance spreads. What is asked so must
// do no harm if it is done twice.
template <class Rpc, class MakeRequest>
Result<typename Rpc::Response> call_until(Env& env, Directory& directory, const Site& jitter,
                                          NodeId to, NodeTime deadline, MakeRequest make_request,
                                          const Repetition& repetition = {}) {
  const calls::Policy policy{.attempt_timeout = kAnswerTime,
                             .pause = 1ns,
                             .jitter = 10ms,
                             .longest_jitter = repetition.longest_pause,
                             .site = &jitter};
  for (calls::Retries retries(env, policy, deadline); retries.next();) {
    auto answer =
        directory.call<Rpc>(to, make_request(), kAnswerTime, retries.adaptive_timeout().most);
    if (answer) return answer;
    // A leader that refuses has already delayed the request (await_original).
    const bool was_held = answer.error() == Error::kUnavailable && directory.roles().are_groups();
    if (!was_held) retries.back_off();
    if (repetition.is_abandoned && repetition.is_abandoned()) break;
  }
  return Error::kTimeout;
}

// Blocks the handler of a repeated request while `is_running()` says that the original is in
// progress, but not until the caller times out. Returns false if the original still runs. A group's
// leader must then refuse the request: silence would send the caller to the followers.
template <class IsRunning>
bool await_original(Env& env, Signal& finished, IsRunning is_running) {
  const NodeTime deadline = env.now() + kAnswerTime * 2 / 3;
  while (is_running()) {
    const Duration left = deadline - env.now();
    if (left <= Duration::zero()) return false;
    finished.wait_for(left);
  }
  return true;
}

}  // namespace seedbed::two_phase_commit
