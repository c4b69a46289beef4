#include "sim/os/supervisor/spin/search_pace.h"

#include <algorithm>

namespace seedbed::guest {
namespace {

constexpr std::chrono::microseconds kShortestTick{250};
constexpr std::chrono::microseconds kLongestTick{10'000};
// The last search overdraws this share, so it is well below the fifth that the manual promises.
constexpr int kComputingPerMiss = 10;

}  // namespace

// Most stretches that see one tick are short, so the first look needs two.
std::chrono::microseconds SearchPace::patience() const {
  return kShortestTick * (1 << doublings_) * 3 / 2;
}

std::chrono::microseconds SearchPace::tick_period() const {
  return std::min(kShortestTick * (1 << doublings_), kLongestTick);
}

bool SearchPace::may_search() const { return cost_of_misses_ * kComputingPerMiss <= computed_; }

void SearchPace::add_miss(Duration cost) {
  cost_of_misses_ += cost;
  doublings_ = std::min(doublings_ + 1, kMaxDoublings);
}

void SearchPace::add_spin(const std::vector<Address>& addresses) {
  doublings_ = 0;
  known_addresses_.insert(addresses.begin(), addresses.end());
  longest_period_ = std::max(longest_period_, addresses.size());
}

}  // namespace seedbed::guest
