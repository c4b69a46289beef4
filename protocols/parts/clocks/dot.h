// Dots: unique ids of updates. A replica numbers its updates from 1 without gaps. Updates are
// applied in that order, so a store that has update 5 of a replica also has its updates 1 to 4.
//
//   ReplicaId me = replica_of(env.self(), 1);
//   Dot third{me, 3};
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <tuple>

#include "sim/core/ids.h"

namespace seedbed::clocks {

// The name of a replica: a node and an incarnation ("life"). A node that restarts without its disk
// must take a new name. Under the old one it would number its updates from 1 again, and its peers
// would discard them as duplicates.
enum class ReplicaId : uint64_t {};

constexpr ReplicaId replica_of(NodeId node, uint32_t life) {
  return ReplicaId{uint64_t{life} << 32 | number(node)};
}
constexpr uint64_t number(ReplicaId id) { return static_cast<uint64_t>(id); }
constexpr NodeId node_of(ReplicaId id) { return NodeId{static_cast<uint32_t>(number(id))}; }
constexpr uint32_t life_of(ReplicaId id) { return static_cast<uint32_t>(number(id) >> 32); }
// Returns a new name for the replica `id`, which is running in `incarnation` (below 65,536). The
// name differs from all earlier names of the node, and from replica_of(node, i) for any i < 65,536.
ReplicaId renamed(ReplicaId id, Incarnation incarnation);
// "n2"; "n2'3" for the third incarnation; "n2'3.1" for the first renaming in that incarnation.
std::string to_string(ReplicaId id);

// Identifies update `number` of `replica`. (Almeida et al.: "Scalable and Accurate Causality
// Tracking for Eventually Consistent Stores", DAIS 2014.)
struct Dot {
  ReplicaId replica{};
  uint64_t number = 0;

  auto fields() const { return std::tuple(replica, number); }
  auto operator<=>(const Dot&) const = default;
};
std::string to_string(const Dot& dot);  // "n2:5"

}  // namespace seedbed::clocks
