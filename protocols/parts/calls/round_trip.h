// RoundTrip: the timeout of calls to one peer, which follows the measured round trip.
//
//   const auto answer = round_trip_.call<Put>(env, server, request, {.least = 120ms});  // Blocks.
//
// The timeout is twice the smoothed round trip, but at least the caller's minimum (RFC 793, section
// 3.7). An answer that comes too late is never measured, so the timeout also doubles while calls
// time out (Karn and Partridge, SIGCOMM 1987). It does so at once for a peer that has never
// answered. A peer whose round trip is known is more likely down than slow, and a longer timeout
// would only delay the retry that finds it back. Its timeout doubles only after a long silence.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>

#include "protocols/parts/calls/retries.h"
#include "sim/world/env.h"

namespace seedbed::calls {

// The bounds of one attempt's timeout.
struct Patience {
  Duration least{};                 // suits a fast network
  NodeTime deadline = kNoDeadline;  // ends the attempt, whatever the round trip is
};

class RoundTrip {
 public:
  // The timeouts in a row after which a measured round trip is no longer believed.
  static constexpr size_t kTrustedSilences = 16;
  // Doubling stops here. A measured round trip may give a longer timeout.
  static constexpr Duration kLongestBackoff = 1s;

  // The peer may be a group of `members`, of which only the leader answers. The timeout then
  // doubles once for each round through all of them.
  explicit RoundTrip(size_t members = 1) : members_(std::max<size_t>(members, 1)) {}

  // Blocks. Calls `to` once, as Env::call() does, and learns from the outcome.
  template <class Rpc, class Request>
  Result<typename Rpc::Response> call(Env& env, NodeId to, Request&& request,
                                      const Patience& patience) {
    const NodeTime sent = env.now();
    const Duration wanted = timeout(patience.least);
    const bool is_cut_short = patience.deadline != kNoDeadline && patience.deadline - sent < wanted;
    auto answer = env.call<Rpc>(to, std::forward<Request>(request),
                                is_cut_short ? patience.deadline - sent : wanted);
    if (answer || answer.error() != Error::kTimeout) {
      note_answer(env.now() - sent);
    } else if (!is_cut_short) {
      note_timeout(sent, env.now());
    }
    return answer;
  }

  // The timeout that the next call gets.
  Duration timeout(Duration least) const;
  // An answer or a refusal has come, `elapsed` after its request.
  void note_answer(Duration elapsed);
  // The request that left at `sent` has timed out. Of calls that overlap, only one counts.
  void note_timeout(NodeTime sent, NodeTime now);

 private:
  size_t doublings() const;

  size_t members_;
  bool is_measured_ = false;
  Duration smoothed_{};
  size_t silences_ = 0;                      // timeouts since the last answer
  NodeTime last_silence_ = NodeTime::min();  // when the last of them ended
};

}  // namespace seedbed::calls
