#include "protocols/parts/clocks/dot.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed::clocks {
namespace {

// renamed() encodes a life as incarnation * kRenamings + the number of renamings.
constexpr uint32_t kRenamings = 1 << 16;

}  // namespace

ReplicaId renamed(ReplicaId id, Incarnation incarnation) {
  const uint32_t first = seedbed::number(incarnation) * kRenamings;
  return replica_of(node_of(id), std::max(life_of(id), first) + 1);
}

std::string to_string(ReplicaId id) {
  const std::string node = fmt::format("n{}", number(node_of(id)));
  if (life_of(id) >= kRenamings) {
    return fmt::format("{}'{}.{}", node, life_of(id) / kRenamings, life_of(id) % kRenamings);
  }
  return life_of(id) <= 1 ? node : fmt::format("{}'{}", node, life_of(id));
}

std::string to_string(const Dot& dot) {
  return fmt::format("{}:{}", to_string(dot.replica), dot.number);
}

}  // namespace seedbed::clocks
