// PresumedLeader: the server that a client believes to be the leader. The client follows hints, and
// otherwise tries the servers in turn.
//
//   const auto answer = env.call<Put>(leader.server(), request, timeout);
//   if (!answer || answer->refused()) leader.redirect(answer ? NodeId{answer->hint()} : kWorld);
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "sim/core/ids.h"

namespace seedbed::calls {

class PresumedLeader {
 public:
  // `servers` must not be empty.
  explicit PresumedLeader(std::vector<NodeId> servers) : servers_(std::move(servers)) {}

  NodeId server() const { return servers_[index_]; }
  // The position of server() in the list, and the length of the list.
  size_t index() const { return index_; }
  size_t size() const { return servers_.size(); }
  // Presumes the server at `index`, modulo size().
  void presume(size_t index) { index_ = index % servers_.size(); }
  // Does nothing if `server` is not in the list.
  void presume_server(NodeId server) {
    const auto known = std::find(servers_.begin(), servers_.end(), server);
    if (known != servers_.end()) index_ = static_cast<size_t>(known - servers_.begin());
  }

  // Follows `hint` and returns true if it names another of the servers. Otherwise moves on to the
  // next server; the caller should then pause, because there may be no leader yet.
  bool redirect(NodeId hint) {
    const auto known = std::find(servers_.begin(), servers_.end(), hint);
    const bool follows = known != servers_.end() && hint != server();
    presume(follows ? static_cast<size_t>(known - servers_.begin()) : index_ + 1);
    return follows;
  }
  // Moves on from `silent`, unless another fiber has done so during the call.
  void abandon(NodeId silent) {
    if (server() == silent) presume(index_ + 1);
  }

 private:
  std::vector<NodeId> servers_;
  size_t index_ = 0;
};

}  // namespace seedbed::calls
