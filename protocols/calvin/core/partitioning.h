// Maps keys to partitions, and finds a transaction's participants (section 3.2, phase 1).
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "protocols/calvin/core/types.h"

namespace seedbed::calvin {

// The partition of `key`, out of `count`. A key made by pinned() names its partition. Any other key
// is placed by the sum of its bytes, which spreads numbered keys evenly. Only the bytes before the
// first '.' count, so "w1.d2.c3" is stored with "w1".
Partition partition_of(std::string_view key, uint32_t count);
// Returns `key` with a suffix that places it in `partition`: "last/c7@1".
std::string pinned(std::string_view key, Partition partition);

// The subset of `keys` that belongs to `partition`.
KeySet keys_in(const KeySet& keys, Partition partition, uint32_t count);

struct Participants {
  std::set<Partition> readers;  // partitions that store part of the read set
  // Partitions that store part of the write set, and so execute the transaction. The other
  // participants are passive: they only serve remote reads.
  std::set<Partition> active;

  bool operator==(const Participants&) const = default;
  bool has(Partition partition) const {
    return readers.contains(partition) || active.contains(partition);
  }
};
// If the write set is empty, the home partition is active, because it must compute the answer.
Participants participants_of(const Request& request, uint32_t count);
// Whether `partition` is a participant of `request`, and whether it is an active one.
bool takes_part(const Request& request, Partition partition, uint32_t count);
bool is_active(const Request& request, Partition partition, uint32_t count);

}  // namespace seedbed::calvin
