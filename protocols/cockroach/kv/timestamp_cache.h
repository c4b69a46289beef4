// TimestampCache: the highest timestamp at which each key has been read. A write goes above it, so
// that no read becomes wrong afterwards. The cache lives in the leaseholder's memory only; its
// low-water mark covers the reads that it has evicted, and those of earlier leaseholders.
//
//   cache.add("k", t, reader);
//   cache.lowest_write("k", writer);       // t.next()
//   cache.lowest_write("k", reader);       // t
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "protocols/cockroach/kv/rules.h"
#include "protocols/cockroach/kv/transaction.h"

namespace seedbed::cockroach {

class TimestampCache {
 public:
  explicit TimestampCache(Rules rules = Rules()) : rules_(rules) {}

  // Without an `owner`, the read also binds the transaction that made it.
  void add(const std::string& key, Timestamp timestamp, std::optional<TxnId> owner) {
    if (timestamp <= low_water_) return;
    Read& read = reads_[key];
    if (timestamp > read.timestamp) {
      read = {.timestamp = timestamp, .owner = owner};
    } else if (timestamp == read.timestamp && owner != read.owner && rules_.tie_clears_owner()) {
      read.owner.reset();
    }
  }

  // The lowest timestamp at which `writer` may write `key`.
  Timestamp lowest_write(const std::string& key, TxnId writer) const {
    const auto found = reads_.find(key);
    if (found == reads_.end()) return low_water_.next();
    const Read& read = found->second;
    return read.owner == writer ? read.timestamp : read.timestamp.next();
  }

  // Treats every key as read at `timestamp`, and evicts the entries that this covers.
  void raise_low_water(Timestamp timestamp) {
    low_water_ = std::max(low_water_, timestamp);
    std::erase_if(reads_, [&](const auto& entry) { return entry.second.timestamp <= low_water_; });
  }

  size_t size() const { return reads_.size(); }

 private:
  struct Read {
    Timestamp timestamp;
    std::optional<TxnId> owner;
  };

  Rules rules_;
  Timestamp low_water_;
  std::map<std::string, Read> reads_;  // all above `low_water_`
};

}  // namespace seedbed::cockroach
