// VersionVector: a set of updates, stored as one counter per replica. The counter 5 stands for that
// replica's updates 1 to 5. An absent replica counts as 0.
//
//   VersionVector mine, theirs;
//   mine.add({n1, 1});                     // {n1: 1}
//   theirs.add({n2, 1});                   // {n2: 1}
//   compare(mine, theirs);                 // concurrent: neither contains the other
//   mine.merge(theirs);                    // {n1: 1, n2: 1}
//
// Parker et al.: "Detection of Mutual Inconsistency in Distributed Systems", IEEE TSE 1983. A
// vector clock (vector_clock.h) is the same structure, but counts events instead of updates.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/clocks/dot.h"

namespace seedbed::clocks {

enum class Order : uint8_t { kEqual, kBefore, kAfter, kConcurrent };

class VersionVector {
 public:
  // Sorted by replica and without zeros, so equal vectors have equal entries.
  using Entries = std::vector<std::pair<ReplicaId, uint64_t>>;

  VersionVector() = default;
  // `entries` may be in any order. Zeros are dropped.
  explicit VersionVector(Entries entries);

  uint64_t of(ReplicaId replica) const {
    for (const auto& [other, number] : entries_) {  // there are few entries
      if (other == replica) return number;
    }
    return 0;
  }
  bool contains(const Dot& dot) const { return of(dot.replica) >= dot.number; }
  bool contains(const VersionVector& other) const;

  // Returns the first dot of `replica` that this vector does not contain.
  Dot next(ReplicaId replica) const { return {replica, of(replica) + 1}; }
  // Adds `dot` and all earlier dots of its replica.
  void add(const Dot& dot);
  // The join: takes the pointwise maximum with `other`.
  void merge(const VersionVector& other);
  // The meet: takes the pointwise minimum with `other`.
  void intersect(const VersionVector& other);
  void forget(ReplicaId replica);

  bool empty() const { return entries_.empty(); }
  size_t size() const { return entries_.size(); }
  const Entries& entries() const { return entries_; }
  uint64_t updates() const;  // the sum of all counters

  bool operator==(const VersionVector&) const = default;

 private:
  Entries entries_;
};

// Returns the order of `a` relative to `b`: kBefore if `b` strictly contains `a`.
Order compare(const VersionVector& a, const VersionVector& b);
std::string to_string(const VersionVector& version);  // "{n1: 3, n2: 1}"

}  // namespace seedbed::clocks
