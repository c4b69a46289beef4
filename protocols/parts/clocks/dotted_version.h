// DottedVersion: the dot of an update and its causal context. A plain version vector cannot
// represent two concurrent updates that one replica makes for two clients with the same context:
// the second would appear to dominate the first.
//
//   DottedVersion write{.dot = seen.next(me), .seen = seen};
//   write.sees(other)       // true: `write` supersedes `other`
//
// Preguica, Baquero, Almeida, Fonte, Goncalves: "Dotted Version Vectors: Logical Clocks for
// Optimistic Replication", 2010.
#pragma once

#include "protocols/parts/clocks/version_vector.h"

namespace seedbed::clocks {

struct DottedVersion {
  Dot dot;
  VersionVector seen;

  bool sees(const DottedVersion& other) const { return seen.contains(other.dot); }
};

inline Order compare(const DottedVersion& a, const DottedVersion& b) {
  if (a.dot == b.dot) return Order::kEqual;
  if (b.sees(a)) return Order::kBefore;
  return a.sees(b) ? Order::kAfter : Order::kConcurrent;
}

}  // namespace seedbed::clocks
