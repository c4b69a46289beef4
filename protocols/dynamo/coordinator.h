// Coordinator: executes the gets and puts of clients on a quorum (sections 4.5 and 4.6), and
// repairs the replicas that a read finds stale (section 5).
//
// Every server coordinates reads. It forwards a write to an owner of the key, which keeps version
// vectors short; if it suspects all owners, it coordinates a sloppy write itself.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "protocols/dynamo/peers.h"
#include "protocols/dynamo/replica.h"

namespace seedbed::dynamo {

// How long the sender of a request waits, in multiples of the timeout of one call.
inline constexpr int kForwardTimeouts = 4;
inline constexpr int kClientTimeouts = 5;

class Coordinator {
 public:
  Coordinator(Env& env, Replica& replica, Peers& peers)
      : env_(env), replica_(replica), peers_(peers) {}

  // Both block. A duplicate of a put gets no response.
  wire::Get::Response on_get(const wire::Get::Request& request);
  Result<wire::Put::Response> on_put(const wire::Put::Request& request);

 private:
  struct Route;
  struct Read;

  bool is_valid(const wire::Quorum& quorum) const;
  std::shared_ptr<Route> route_for(const std::string& key, const wire::Quorum& quorum);
  // Blocks. Calls `ask(server)` for `owner`, or for fallbacks in its place, until it returns true.
  template <class Ask>
  bool ask_owner_or_fallback(Route& route, NodeId owner, Ask ask);
  std::optional<NodeId> forwarding_target(const Route& route) const;
  wire::Status forward(wire::Put::Request request, NodeId to);
  wire::Status replicate(const wire::Put::Request& request, const std::shared_ptr<Route>& route);
  bool fetch(Read& read, NodeId owner, NodeId server);
  void repair(const Read& read);

  Env& env_;
  Replica& replica_;
  Peers& peers_;
  uint32_t reads_ = 0;  // in this incarnation
};

}  // namespace seedbed::dynamo
