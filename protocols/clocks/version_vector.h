// VersionVector: which updates somebody has seen, as one number for each replica: 5 stands for its
// updates 1 to 5. A replica that is absent counts as 0.
//
//   VersionVector mine, theirs;
//   mine.add({n1, 1});                     // {n1: 1}
//   theirs.add({n2, 1});                   // {n2: 1}
//   compare(mine, theirs);                 // concurrent: each has seen what the other has not
//   mine.merge(theirs);                    // {n1: 1, n2: 1}
//
// Parker et al.: "Detection of Mutual Inconsistency in Distributed Systems", IEEE TSE 1983. With an
// event for each update, the same numbers are a vector clock (vector_clock.h).
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "protocols/clocks/dot.h"

namespace seedbed::clocks {

enum class Order : uint8_t { kEqual, kBefore, kAfter, kConcurrent };

class VersionVector {
 public:
  // Sorted by replica, without zeros: equal vectors look alike.
  using Entries = std::vector<std::pair<ReplicaId, uint64_t>>;

  VersionVector() = default;
  // In any order; zeros are dropped.
  explicit VersionVector(Entries entries);

  uint64_t of(ReplicaId replica) const {
    for (const auto& [other, number] : entries_) {  // they are few
      if (other == replica) return number;
    }
    return 0;
  }
  bool contains(const Dot& dot) const { return of(dot.replica) >= dot.number; }
  bool contains(const VersionVector& other) const;

  // The replica's next update; it has all before.
  Dot next(ReplicaId replica) const { return {replica, of(replica) + 1}; }
  // Has seen that update, and so all that the replica had made before.
  void add(const Dot& dot);
  // The least that contains both: the greater number for each replica.
  void merge(const VersionVector& other);
  // The most that both contain.
  void intersect(const VersionVector& other);
  void forget(ReplicaId replica);

  bool empty() const { return entries_.empty(); }
  size_t size() const { return entries_.size(); }
  const Entries& entries() const { return entries_; }
  uint64_t updates() const;  // how many it stands for

  bool operator==(const VersionVector&) const = default;

 private:
  Entries entries_;
};

// What `a` is to `b`: kBefore if b has seen all that a has, and more.
Order compare(const VersionVector& a, const VersionVector& b);
std::string to_string(const VersionVector& version);  // "{n1: 3, n2: 1}"

}  // namespace seedbed::clocks
