// The retry policy of services (protocols/parts/calls/retries.h).
//
//   const auto answer = call_until<wire::Select>(env, kJitter, {database, deadline},
//                                                [&](uint64_t attempt) { return request; });
//
// The request must be idempotent.
#pragma once

#include "protocols/parts/calls/retries.h"
#include "sim/world/env.h"

namespace seedbed::services {

// The shortest timeout of one attempt.
inline constexpr Duration kAnswerTime = 120ms;
// The longest backoff between two attempts.
inline constexpr Duration kLongestPause = 160ms;

// Exponential backoff with full jitter.
inline calls::Policy retry_policy(const Site& jitter, Duration attempt_timeout = kAnswerTime) {
  return {.attempt_timeout = attempt_timeout,
          .pause = 1ns,
          .jitter = 10ms,
          .longest_jitter = kLongestPause,
          .site = &jitter};
}

// The backoff of that policy, for loops without a deadline.
class Pauses {
 public:
  Pauses(Env& env, const Site& jitter) : retries_(env, retry_policy(jitter)) {}

  // Blocks until the next attempt is due.
  void wait() { retries_.back_off(); }

 private:
  calls::Retries retries_;
};

// The target and the deadline of a call.
struct Errand {
  NodeId to{};
  NodeTime deadline{};
};

// Blocks until a response arrives, and returns it. Fails with kTimeout at the deadline; the request
// may then have been executed or not. `make_request(attempt)` builds each request, counting
// attempts from 1.
template <class Rpc, class MakeRequest>
Result<typename Rpc::Response> call_until(Env& env, const Site& jitter, const Errand& errand,
                                          MakeRequest make_request) {
  calls::Retries retries(env, retry_policy(jitter), errand.deadline);
  for (; retries.next(); retries.back_off()) {
    auto answer = env.call_adaptive<Rpc>(errand.to, make_request(retries.attempt()),
                                         retries.adaptive_timeout());
    if (answer) return answer;
  }
  return Error::kTimeout;
}

}  // namespace seedbed::services
