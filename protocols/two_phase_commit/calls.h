// How servers and clients call each other: again and again, until there is an answer or no time
// left.
#pragma once

#include "protocols/parts/calls/retries.h"
#include "protocols/two_phase_commit/directory.h"
#include "sim/world/env.h"

namespace seedbed::two_phase_commit {

using calls::kNoDeadline;
// For one attempt.
inline constexpr Duration kAnswerTime = 120ms;

// Blocks until there is an answer, or until the deadline: then kTimeout, and nobody knows what
// happened. Between attempts are pauses that grow, and that chance spreads. What is asked so must
// do no harm if it is done twice.
template <class Rpc, class MakeRequest>
Result<typename Rpc::Response> call_until(Env& env, Directory& directory, const Site& jitter,
                                          NodeId to, NodeTime deadline, MakeRequest make_request) {
  const calls::Policy policy{.attempt_timeout = kAnswerTime,
                             .pause = 1ns,
                             .jitter = 10ms,
                             .longest_jitter = 400ms,
                             .site = &jitter};
  auto answer = calls::retry(env, policy, deadline, [&](Duration timeout) {
    return directory.call<Rpc>(to, make_request(), timeout);
  });
  if (!answer) return Error::kTimeout;
  return answer;
}

}  // namespace seedbed::two_phase_commit
