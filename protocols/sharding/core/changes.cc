#include "protocols/sharding/core/changes.h"

#include <algorithm>
#include <array>
#include <string>

#include "sim/core/strings.h"

namespace seedbed::sharding {

std::optional<std::vector<Change>> parse_changes(std::string_view text) {
  constexpr auto kNames = std::to_array<std::string_view>({"add", "remove", "split", "merge"});
  std::vector<Change> changes;
  for (const std::string& word : split_words(ascii_lower(text), " ,\t\r\n")) {
    const auto* name = std::find(kNames.begin(), kNames.end(), word);
    if (name == kNames.end()) return std::nullopt;
    changes.push_back(static_cast<Change>(name - kNames.begin()));
  }
  return changes;
}

ring::Ring ring_after(const mover::Routing& routing, Change change, uint64_t choice,
                      const Rules& rules) {
  const ring::Ring& ring = routing.ring;
  const std::vector<ring::Member>& shards = ring.members();
  const ring::Member added{.id = routing.last_store + 1};
  const size_t chosen = choice % shards.size();
  if (change == Change::kAdd) return rules.with(ring, added);
  if (change == Change::kSplit) return ring.split(shards[chosen].id, added);
  if (shards.size() == 1) return ring;
  if (change == Change::kRemove) return ring.without(shards[chosen].id);
  const size_t heir = (chosen + 1 + choice / shards.size() % (shards.size() - 1)) % shards.size();
  return ring.merged(shards[chosen].id, shards[heir].id);
}

}  // namespace seedbed::sharding
