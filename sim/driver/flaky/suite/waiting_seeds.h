// WaitingSeeds: the seeds that a test of a suite has yet to run.
#pragma once

#include <cstdint>
#include <map>

#include "sim/core/check.h"
#include "sim/driver/flaky/suite/jobs.h"

namespace seedbed {

class WaitingSeeds {
 public:
  explicit WaitingSeeds(const SeedSlice& seeds) : ranges_{{seeds.first, seeds.count}} {}

  bool empty() const { return ranges_.empty(); }
  // The lowest seed that is at least `seed`, or else the lowest of all.
  uint64_t next_from(uint64_t seed) const {
    const auto later = ranges_.upper_bound(seed);
    return contains(seed) ? seed : (later == ranges_.end() ? ranges_.begin() : later)->first;
  }
  bool contains(uint64_t seed) const {
    const auto later = ranges_.upper_bound(seed);
    return later != ranges_.begin() && seed - std::prev(later)->first < std::prev(later)->second;
  }
  void take(uint64_t seed) {
    SEEDBED_CHECK(contains(seed));
    const auto [first, count] = *std::prev(ranges_.upper_bound(seed));
    ranges_.erase(first);
    if (seed > first) ranges_[first] = seed - first;
    if (seed - first + 1 < count) ranges_[seed + 1] = count - (seed - first + 1);
  }
  void put_back(uint64_t seed) { ranges_[seed] = 1; }

 private:
  std::map<uint64_t, uint64_t> ranges_;  // their lengths, by their first seeds
};

}  // namespace seedbed
