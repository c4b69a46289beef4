#include "protocols/parts/movable/ranges.h"

#include <algorithm>

namespace seedbed::movable {

bool contains(const Ranges& ranges, std::string_view key) {
  const ring::Position position = ring::position_of(key);
  const auto found =
      std::partition_point(ranges.begin(), ranges.end(),
                           [&](const ring::Range& range) { return range.last < position; });
  return found != ranges.end() && found->contains(position);
}

Ranges joined(Ranges some, const Ranges& others) {
  some.insert(some.end(), others.begin(), others.end());
  std::sort(some.begin(), some.end());
  Ranges all;
  for (const ring::Range& range : some) {
    if (!all.empty() && (range.first <= all.back().last || range.first == all.back().last + 1)) {
      all.back().last = std::max(all.back().last, range.last);
    } else {
      all.push_back(range);
    }
  }
  return all;
}

Ranges without(const Ranges& ranges, const Ranges& removed) {
  Ranges left;
  auto hole = removed.begin();
  for (ring::Range rest : ranges) {
    while (hole != removed.end() && hole->last < rest.first) ++hole;
    // A hole that reaches the end of this range may also cover the next one, so it is kept.
    for (; hole != removed.end() && hole->first <= rest.last; ++hole) {
      if (hole->first > rest.first) left.push_back({.first = rest.first, .last = hole->first - 1});
      if (hole->last >= rest.last) break;
      rest.first = hole->last + 1;
    }
    if (hole == removed.end() || hole->first > rest.last) left.push_back(rest);
  }
  return left;
}

}  // namespace seedbed::movable
