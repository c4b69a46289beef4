// The changes that the operator makes to the set of shards, and the ring after each. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/parts/mover/core/config.h"
#include "protocols/sharding/core/rules.h"

namespace seedbed::sharding {

enum class Change : uint8_t {
  kAdd,     // a new shard takes its share from all others
  kRemove,  // a shard's keys spread over the others
  kSplit,   // a new shard takes half of one shard
  kMerge,   // a shard takes all of another
};
inline bool adds_shard(Change change) { return change == Change::kAdd || change == Change::kSplit; }

// Parses names such as "add split", in any case, between spaces or commas. Returns nothing if a
// word is not the name of a change.
std::optional<std::vector<Change>> parse_changes(std::string_view text);

// `choice` is any number, and selects the shards that the change applies to. The last shard is
// neither removed nor merged.
ring::Ring ring_after(const mover::Routing& routing, Change change, uint64_t choice,
                      const Rules& rules);

}  // namespace seedbed::sharding
