// Peers: calls to other servers, with a local failure detector (section 4.8.3). A server is
// suspected from a call that times out until a call that succeeds.
//
//   if (!peers.suspects(owner)) peers.call<wire::Store>(owner, request);      // Blocks.
#pragma once

#include <set>

#include "sim/world/env.h"

namespace seedbed::dynamo {

class Peers {
 public:
  Peers(Env& env, Duration timeout) : env_(env), timeout_(timeout) {}

  // Blocks. `to` may be this server.
  template <class Rpc>
  Result<typename Rpc::Response> call(NodeId to, const typename Rpc::Request& request) {
    return call<Rpc>(to, request, timeout_);
  }
  template <class Rpc>
  Result<typename Rpc::Response> call(NodeId to, const typename Rpc::Request& request,
                                      Duration timeout) {
    auto response = env_.call<Rpc>(to, request, timeout);
    if (response) {
      suspected_.erase(to);
    } else if (to != env_.self()) {
      suspected_.insert(to);
    }
    return response;
  }

  bool suspects(NodeId server) const { return suspected_.contains(server); }
  const std::set<NodeId>& suspected() const { return suspected_; }

 private:
  Env& env_;
  Duration timeout_;
  std::set<NodeId> suspected_;
};

}  // namespace seedbed::dynamo
