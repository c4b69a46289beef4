// TimeShares: divides the time of `auto` among the strategies. A hunt opens with uniform and dense
// trials, while there is little to learn from. Later each strategy has a fixed part, so that none
// starves, and the rest goes by what each has recently gained for its cost. Costs are counted in
// events, so that a hunt makes the same trials on every machine.
#pragma once

#include <array>
#include <cstddef>

#include "sim/explore/explorers/explorer.h"

namespace seedbed {

class TimeShares {
 public:
  TimeShares();

  // The strategy that is furthest behind its share. Never kAuto.
  Strategy next() const;
  void account(Strategy strategy, double gain, double cost);

 private:
  struct Account {
    double recent_gain = 0;
    double recent_cost = 0;
    double credit = 0;  // the cost that was due to it, less what it has spent
  };
  std::array<Account, kStrategies - 1> accounts_{};
  double spent_ = 0;
};

}  // namespace seedbed
