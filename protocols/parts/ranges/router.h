// Router: finds the range of a key and the server that holds its lease, and remembers both.
//
//   Router router(env, layout);
//   const auto response = router.call<Get>(router.range_of(key), request, 500ms);
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "protocols/parts/calls/leader_call.h"
#include "protocols/parts/mvcc/key_span.h"
#include "protocols/parts/ranges/layout.h"
#include "sim/world/env.h"

namespace seedbed::ranges {

class Router {
 public:
  // `env` is that of the node, also if a replica uses the router.
  Router(Env& env, const Layout& layout) : directory_(layout) {
    for (RangeId id = 1; id <= layout.max_id(); ++id) {
      routes_.push_back({.env = &env.component(component_of(id)),
                         .leader = calls::PresumedLeader(layout.members_of(id))});
    }
  }

  RangeId range_of(std::string_view key) const { return directory_.range_of(key); }
  // The part of `span` that lies in the range of its start.
  mvcc::KeySpan first_part(mvcc::KeySpan span) const {
    const std::string_view end = directory_.end_of_range(span.start);
    if (!end.empty() && end < span.end) span.end = end;
    return span;
  }
  // Takes note of a range that a split has created.
  void learn(const Descriptor& range) { directory_.learn(range); }

  // Blocks. See calls::call_leader(). A server should answer within 200 ms.
  template <class Rpc>
  std::optional<typename Rpc::Response> call(RangeId id, const typename Rpc::Request& request,
                                             Duration timeout) {
    return calls::call_leader<Rpc>(env_of(id), leader_of(id), request, timeout);
  }

  // For one-way messages, for calls to followers, and for other policies of retry.
  Env& env_of(RangeId id) { return *routes_.at(id - 1).env; }
  calls::PresumedLeader& leader_of(RangeId id) { return routes_.at(id - 1).leader; }

 private:
  struct Route {
    Env* env;
    calls::PresumedLeader leader;
  };

  Directory directory_;
  std::vector<Route> routes_;
};

}  // namespace seedbed::ranges
