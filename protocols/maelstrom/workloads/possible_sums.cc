#include "protocols/maelstrom/workloads/possible_sums.h"

#include <algorithm>
#include <cstddef>

namespace seedbed::maelstrom {

void PossibleSums::add(int64_t delta) { certain_ += delta; }

void PossibleSums::maybe_add(int64_t delta) {
  constexpr size_t kMaxRanges = 65'536;
  std::vector<Range> all = ranges_;
  for (const Range& range : ranges_) all.push_back({range.least + delta, range.most + delta});
  std::inplace_merge(all.begin(), all.begin() + std::ssize(ranges_), all.end(),
                     [](const Range& a, const Range& b) { return a.least < b.least; });
  ranges_.clear();
  for (const Range& range : all) {
    if (ranges_.empty() || ranges_.back().most + 1 < range.least) ranges_.push_back(range);
    ranges_.back().most = std::max(ranges_.back().most, range.most);
  }
  if (ranges_.size() > kMaxRanges) ranges_ = {{ranges_.front().least, ranges_.back().most}};
}

bool PossibleSums::contains(int64_t sum) const {
  return std::any_of(ranges_.begin(), ranges_.end(), [&](const Range& range) {
    return range.least + certain_ <= sum && sum <= range.most + certain_;
  });
}

std::vector<PossibleSums::Range> PossibleSums::ranges() const {
  std::vector<Range> shifted = ranges_;
  for (Range& range : shifted) range = {range.least + certain_, range.most + certain_};
  return shifted;
}

}  // namespace seedbed::maelstrom
