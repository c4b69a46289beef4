#include "sim/explore/explorers/time_shares.h"

#include <algorithm>
#include <numeric>

namespace seedbed {
namespace {

// How much of its past a strategy remembers with each of its trials.
constexpr double kMemory = 0.9;

using Shares = std::array<double, kStrategies - 1>;  // in the order of Strategy

// Dense runs show some bugs several times sooner than uniform ones, and others several times later.
// With more than half of the time for uniform runs, no easy bug takes twice as long.
constexpr Shares kOpening{0.60, 0.30, 0, 0, 0, 0, 0.10};
constexpr Shares kFixed{0.10, 0.08, 0.02, 0.02, 0.03, 0.02, 0.58};

// The part of the time that is divided as in kOpening. Independent runs find the easy bugs soonest,
// and little that is new after about a thousand runs.
double opening_part(double spent) {
  constexpr double kHalfOver = 12e6;
  return 1 / (1 + (spent / kHalfOver) * (spent / kHalfOver));
}

}  // namespace

// The first trial is a dense one, as that is short.
TimeShares::TimeShares() { accounts_.at(static_cast<size_t>(Strategy::kDense)).credit = 1; }

Strategy TimeShares::next() const {
  const auto* const most =
      std::max_element(accounts_.begin(), accounts_.end(),
                       [](const Account& a, const Account& b) { return a.credit < b.credit; });
  return static_cast<Strategy>(most - accounts_.begin());
}

void TimeShares::account(Strategy strategy, double gain, double cost) {
  spent_ += cost;
  Account& spender = accounts_.at(static_cast<size_t>(strategy));
  spender.recent_gain = spender.recent_gain * kMemory + gain;
  spender.recent_cost = spender.recent_cost * kMemory + cost;
  spender.credit -= cost;
  const auto yield_of = [](const Account& account) {
    const double yield = account.recent_cost == 0 ? 0 : account.recent_gain / account.recent_cost;
    return yield * yield;
  };
  double yields = 0;
  for (const Account& account : accounts_) yields += yield_of(account);
  const double free_share = 1 - std::accumulate(kFixed.begin(), kFixed.end(), 0.0);
  const double opening = opening_part(spent_);
  for (size_t i = 0; i < accounts_.size(); ++i) {
    const double earned = yields == 0 ? 0 : free_share * yield_of(accounts_.at(i)) / yields;
    const double share = opening * kOpening.at(i) + (1 - opening) * (kFixed.at(i) + earned);
    accounts_.at(i).credit += cost * share;
  }
}

}  // namespace seedbed
