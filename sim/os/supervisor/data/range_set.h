// RangeSet: a set of numbers, kept as ranges [begin, end). An empty range is allowed everywhere.
//
//   blocks.add({0, 10});
//   blocks.remove({2, 4});
//   blocks.gaps({0, 12});   // {2, 4}, {10, 12}
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <vector>

namespace seedbed::guest {

class RangeSet {
 public:
  struct Range {
    uint64_t begin = 0;
    uint64_t end = std::numeric_limits<uint64_t>::max();

    bool contains(uint64_t number) const { return begin <= number && number < end; }
  };

  // How many numbers the set has.
  uint64_t count() const { return count_; }
  bool overlaps(Range range) const;
  // The parts of `range` that the set lacks, in order.
  std::vector<Range> gaps(Range range) const;

  void add(Range range);
  void remove(Range range);

 private:
  std::map<uint64_t, uint64_t> begins_;  // by end; no two ranges touch
  uint64_t count_ = 0;
};

}  // namespace seedbed::guest
