// Where a key lives, and who takes part in a transaction (section 3.2, phase 1).
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// Of `count` partitions, the one that has the key: by the sum of its bytes, so that keys that are
// numbered are spread evenly; or the one that the key itself names (pinned()). Of "w1.d2.c3" only
// "w1" counts: rows that belong to each other live together.
Partition partition_of(std::string_view key, uint32_t count);
// A key that lives in that partition: "last/c7@1".
std::string pinned(std::string_view key, Partition partition);

// Those of the keys that live in the partition.
KeySet keys_in(const KeySet& keys, Partition partition, uint32_t count);

struct Participants {
  std::set<Partition> readers;  // have something that the transaction reads
  // Have something that it writes, and so run it. The others only tell what they have read.
  std::set<Partition> active;

  bool operator==(const Participants&) const = default;
  bool has(Partition partition) const {
    return readers.contains(partition) || active.contains(partition);
  }
};
// Of those that write nothing, the home is active: somebody must know the answer.
Participants participants_of(const Request& request, uint32_t count);
// The same of a single partition.
bool takes_part(const Request& request, Partition partition, uint32_t count);
bool is_active(const Request& request, Partition partition, uint32_t count);

}  // namespace seedbed::calvin
