// Names for updates. A replica numbers its own from 1, without gaps; so a name is unique for ever,
// and whoever has seen number 5 of a replica has seen 1 to 4 as well.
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

// One life of a replica. A machine that comes back without its disk must take a new one: with the
// old name it would number its updates from 1 again, and others would take them for known.
enum class ReplicaId : uint64_t {};

constexpr ReplicaId replica_of(NodeId node, uint32_t life) {
  return ReplicaId{uint64_t{life} << 32 | number(node)};
}
constexpr uint64_t number(ReplicaId id) { return static_cast<uint64_t>(id); }
constexpr NodeId node_of(ReplicaId id) { return NodeId{static_cast<uint32_t>(number(id))}; }
constexpr uint32_t life_of(ReplicaId id) { return static_cast<uint32_t>(number(id) >> 32); }
// Another name for a replica that is running in that incarnation, which must be below 65,536. It
// differs from all earlier names of its node, and from replica_of(node, any such incarnation).
ReplicaId renamed(ReplicaId id, Incarnation incarnation);
// "n2", "n2'3" for its third life, and "n2'3.1" for the first renaming in its third incarnation.
std::string to_string(ReplicaId id);

// An update: the `number`th of that replica. (Almeida et al.: "Scalable and Accurate Causality
// Tracking for Eventually Consistent Stores", DAIS 2014: dots.)
struct Dot {
  ReplicaId replica{};
  uint64_t number = 0;

  auto fields() const { return std::tuple(replica, number); }
  auto operator<=>(const Dot&) const = default;
};
std::string to_string(const Dot& dot);  // "n2:5"

}  // namespace seedbed::clocks
