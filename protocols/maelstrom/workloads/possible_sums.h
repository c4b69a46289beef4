// PossibleSums: the values that a counter can have when some additions may or may not have
// happened.
//
//   PossibleSums sums;
//   sums.add(10);
//   sums.maybe_add(5);
//   sums.contains(12);   // false: the counter is 10 or 15
#pragma once

#include <cstdint>
#include <vector>

namespace seedbed::maelstrom {

class PossibleSums {
 public:
  struct Range {
    int64_t least = 0;
    int64_t most = 0;  // included
  };

  void add(int64_t delta);
  // Large amounts can double the number of ranges each time. Beyond 65,536 ranges the sums are
  // widened to one range, which still contains every possible sum.
  void maybe_add(int64_t delta);

  bool contains(int64_t sum) const;
  int64_t least() const { return ranges_.front().least + certain_; }
  int64_t most() const { return ranges_.back().most + certain_; }
  // In ascending order, with a gap between any two.
  std::vector<Range> ranges() const;

 private:
  int64_t certain_ = 0;
  std::vector<Range> ranges_{{0, 0}};  // of the uncertain additions alone
};

}  // namespace seedbed::maelstrom
