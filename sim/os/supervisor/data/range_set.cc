#include "sim/os/supervisor/data/range_set.h"

#include <algorithm>

namespace seedbed::guest {

bool RangeSet::overlaps(Range range) const {
  const auto next = begins_.upper_bound(range.begin);
  return range.begin < range.end && next != begins_.end() && next->second < range.end;
}

std::vector<RangeSet::Range> RangeSet::gaps(Range range) const {
  std::vector<Range> found;
  while (overlaps(range)) {
    const auto [end, begin] = *begins_.upper_bound(range.begin);
    if (range.begin < begin) found.push_back({range.begin, begin});
    range.begin = end;
  }
  if (range.begin < range.end) found.push_back(range);
  return found;
}

void RangeSet::add(Range range) {
  if (range.begin >= range.end) return;
  for (auto next = begins_.lower_bound(range.begin);
       next != begins_.end() && next->second <= range.end; next = begins_.erase(next)) {
    range = {std::min(range.begin, next->second), std::max(range.end, next->first)};
    count_ -= next->first - next->second;
  }
  begins_[range.end] = range.begin;
  count_ += range.end - range.begin;
}

void RangeSet::remove(Range range) {
  while (overlaps(range)) {
    const auto [end, begin] = *begins_.upper_bound(range.begin);
    begins_.erase(end);
    count_ -= end - begin;
    add({begin, range.begin});
    add({range.end, end});
  }
}

}  // namespace seedbed::guest
