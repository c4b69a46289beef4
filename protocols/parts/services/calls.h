// Calls that are retried until a deadline, with exponential backoff and jitter. Jitter keeps
// callers that one outage has synchronized from retrying all at once (Brooker, "Exponential Backoff
// and Jitter", AWS Architecture Blog, 2015).
//
//   const auto answer = call_until<wire::Select>(env, kJitter, {database, deadline},
//                                                [&](uint64_t attempt) { return request; });
//
// The request must be idempotent.
#pragma once

#include <algorithm>

#include "sim/world/env.h"

namespace seedbed::services {

// The timeout of one attempt.
inline constexpr Duration kAnswerTime = 120ms;
// The longest backoff between two attempts.
inline constexpr Duration kLongestPause = 160ms;

// Exponential backoff with full jitter.
class Pauses {
 public:
  Pauses(Env& env, const Site& jitter) : env_(env), jitter_(jitter) {}

  // Blocks until the next attempt is due.
  void wait() {
    constexpr Duration kFirst = 5ms;
    constexpr uint64_t kMostDoublings = 5;
    static_assert(kFirst * (1 << kMostDoublings) == kLongestPause);
    const auto longest =
        static_cast<uint64_t>((kFirst * (1 << std::min(++attempt_, kMostDoublings))).count());
    env_.sleep(Duration(static_cast<int64_t>(env_.random(jitter_, longest)) + 1));
  }

 private:
  Env& env_;
  const Site& jitter_;
  uint64_t attempt_ = 0;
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
  Pauses pauses(env, jitter);
  for (uint64_t attempt = 1;; ++attempt) {
    const Duration left = errand.deadline - env.now();
    if (left <= Duration::zero()) return Error::kTimeout;
    const typename Rpc::Request request = make_request(attempt);
    auto answer = env.call<Rpc>(errand.to, request, std::min(left, kAnswerTime));
    if (answer) return answer;
    pauses.wait();
  }
}

}  // namespace seedbed::services
