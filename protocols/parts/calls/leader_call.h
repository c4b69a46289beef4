// Calls the leader of a group, wherever it is.
//
//   const auto answer = calls::call_leader<Put>(env, leader, request, 400ms);
#pragma once

#include <optional>
#include <utility>

#include "protocols/parts/calls/leader.h"
#include "protocols/parts/calls/retries.h"

namespace seedbed::calls {

// Blocks. Sends the request, which must be idempotent, until a response has `served()`. Other
// responses may name the `leader()`. Returns nothing if no attempt that began within `timeout` was
// served; the request may still take effect.
template <class Rpc>
std::optional<typename Rpc::Response> call_leader(Env& env, PresumedLeader& leader,
                                                  const typename Rpc::Request& request,
                                                  Duration timeout) {
  constexpr Policy kPolicy{.attempt_timeout = 200ms, .pause = 10ms};
  for (Retries retries(env, kPolicy, env.now() + timeout); retries.next();) {
    const NodeId asked = leader.server();
    // The deadline does not shorten an attempt: silence must mean that the server is in trouble.
    auto answer = env.call_adaptive<Rpc>(asked, request, {.least = kPolicy.attempt_timeout});
    if (answer && answer->served()) return *std::move(answer);
    if (leader.server() != asked) continue;  // another fiber has moved on
    if (!leader.redirect(NodeId{answer ? answer->leader() : 0})) retries.back_off();
  }
  return std::nullopt;
}

}  // namespace seedbed::calls
