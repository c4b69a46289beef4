// Where two maps differ, for reports that say which value is wrong and not only that one is.
//
//   if (const auto* key = first_difference(checkpoint, due)) ...      // "k4"
#pragma once

#include <algorithm>

namespace seedbed {

// The first key that is missing from one map or has different values; nullptr if the maps are
// equal. The result points into `a` or `b`.
template <class Map>
const typename Map::key_type* first_difference(const Map& a, const Map& b) {
  auto x = a.begin();
  auto y = b.begin();
  while (x != a.end() && y != b.end() && *x == *y) {
    ++x;
    ++y;
  }
  if (x == a.end()) return y == b.end() ? nullptr : &y->first;
  if (y == b.end()) return &x->first;
  return &std::min(x->first, y->first);
}

}  // namespace seedbed
