// Sets of positions on the ring, as ranges.
//
//   const Ranges kept = without(everything(), moving);
#pragma once

#include <string_view>
#include <vector>

#include "protocols/parts/ring/ring.h"

namespace seedbed::movable {

// Sorted. No two ranges overlap or touch, so equal sets are equal vectors.
using Ranges = std::vector<ring::Range>;

inline Ranges everything() { return {ring::Range()}; }

bool contains(const Ranges& ranges, std::string_view key);
// The union. The arguments may be any lists of ranges.
Ranges joined(Ranges some, const Ranges& others);
// The difference, and the intersection.
Ranges without(const Ranges& ranges, const Ranges& removed);
inline Ranges common(const Ranges& some, const Ranges& others) {
  return without(some, without(some, others));
}

}  // namespace seedbed::movable
