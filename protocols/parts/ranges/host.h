// Host: runs a node's replicas of ranges, each as a component.
//
//   Host host(env, layout, [](Env& own, const Descriptor& range, std::string_view state) { ... });
//   host.start_first_ranges();
//   host.start(child, bytes);                // from a replica whose state records a split
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/ranges/layout.h"
#include "sim/world/process.h"

namespace seedbed::ranges {

class Host {
 public:
  // `range` and `state` are what the range began with; `state` is empty for a first range. The
  // replica's own snapshot and log come on top.
  using MakeReplica = std::function<std::unique_ptr<Process>(Env& own, const Descriptor& range,
                                                             std::string_view state)>;

  // `env` is that of the node.
  Host(Env& env, Layout layout, MakeReplica make)
      : env_(env), layout_(std::move(layout)), make_(std::move(make)) {}

  void start_first_ranges() {
    for (const Descriptor& range : layout_.first_descriptors()) start(range, "");
  }
  // Starts the replica, unless it runs or this node is no member. Does not block.
  //
  // A parent must keep its child's first descriptor and state in its own replicated state: a member
  // that restarts, or that skips the split by a snapshot, starts the child from there.
  void start(const Descriptor& range, std::string_view state) {
    if (!considered_.insert(range.id).second || !layout_.is_member(range.id, env_.self())) return;
    env_.start_component(
        component_of(range.id),
        [this, range, bytes = std::string(state)](Env& own) { return make_(own, range, bytes); });
  }

 private:
  Env& env_;
  Layout layout_;
  MakeReplica make_;
  std::set<RangeId> considered_;
};

}  // namespace seedbed::ranges
