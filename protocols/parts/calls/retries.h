// Retries until a deadline, with exponential backoff and jitter. Jitter keeps callers that one
// outage has synchronized from retrying all at once (Brooker, "Exponential Backoff and Jitter", AWS
// Architecture Blog, 2015).
//
//   const auto answer = calls::retry(env, kPolicy, deadline, [&](Duration timeout) {
//     return env.call<Put>(server, request, timeout);           // The request must be idempotent.
//   });
//   return answer ? Response::done() : Response::after(answer.error());
#pragma once

#include <cstdint>
#include <type_traits>

#include "sim/world/env.h"

namespace seedbed::calls {

inline constexpr NodeTime kNoDeadline = NodeTime::max();

// The pause between two attempts is `pause` plus a random time below a bound. The bound is `jitter`
// at first, and doubles after each attempt until it reaches `longest_jitter`.
struct Policy {
  Duration attempt_timeout{};
  Duration pause{};
  Duration jitter{};
  Duration longest_jitter{};   // zero: the bound does not grow
  const Site* site = nullptr;  // names the random choices; required if there is jitter
};

// The state of one retry loop, for loops that retry() cannot express.
//
//   for (Retries retries(env, kPolicy, deadline); retries.next(); retries.back_off()) {
//     if (env.call<Put>(server, request, retries.timeout())) break;
//   }
class Retries {
 public:
  Retries(Env& env, const Policy& policy, NodeTime deadline = kNoDeadline)
      : env_(env), policy_(policy), deadline_(deadline), timeout_(policy.attempt_timeout) {}

  // Begins an attempt. Returns false if the deadline has passed.
  bool next();
  // The timeout for the current attempt, which ends at the deadline at the latest. Before the first
  // call of next() it is the policy's.
  Duration timeout() const { return timeout_; }
  // The same for Env::call_adaptive(), which may wait longer than the policy says.
  AdaptiveTimeout adaptive_timeout() const;
  // The number of the current attempt, from 1.
  uint64_t attempt() const { return attempt_; }
  // Blocks for the pause before the next attempt.
  void back_off();

 private:
  Env& env_;
  Policy policy_;  // `jitter` is the current bound
  NodeTime deadline_;
  Duration timeout_;
  uint64_t attempt_ = 0;
};

// Blocks. Calls `attempt(timeout)`, which returns a Result, until it succeeds or the deadline has
// passed. There are three outcomes: the value; kUnavailable if every attempt was refused, so that
// none took effect; and kTimeout if one may have taken effect.
template <class Attempt>
std::invoke_result_t<Attempt, Duration> retry(Env& env, const Policy& policy, NodeTime deadline,
                                              Attempt attempt) {
  Error outcome = Error::kUnavailable;
  for (Retries retries(env, policy, deadline); retries.next(); retries.back_off()) {
    auto result = attempt(retries.timeout());
    if (result) return result;
    if (result.error() != Error::kUnavailable) outcome = Error::kTimeout;
  }
  return outcome;
}

}  // namespace seedbed::calls
