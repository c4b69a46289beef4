// Ranges of link-time addresses, and the search among them.
//
//   sort_by_begin(symbols);
//   if (const Symbol* symbol = find_range(symbols, address)) ...
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace seedbed::guest::code {

struct AddressRange {
  uint64_t begin = 0;
  uint64_t end = 0;

  bool contains(uint64_t address) const { return begin <= address && address < end; }
  uint64_t size() const { return end - begin; }
};

// Ranges that begin at the same address keep their order.
template <class Range>
void sort_by_begin(std::vector<Range>& ranges) {
  std::stable_sort(ranges.begin(), ranges.end(),
                   [](const Range& a, const Range& b) { return a.begin < b.begin; });
}

// The last of the `sorted` ranges that begins at or before `address`, if it contains the address.
template <class Range>
const Range* find_range(const std::vector<Range>& sorted, uint64_t address) {
  const Range* after =
      std::partition_point(sorted.data(), sorted.data() + sorted.size(),
                           [&](const Range& range) { return range.begin <= address; });
  return after != sorted.data() && after[-1].contains(address) ? after - 1 : nullptr;
}

}  // namespace seedbed::guest::code
