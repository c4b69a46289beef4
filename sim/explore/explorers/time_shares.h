// TimeShares: divides the time of `auto` between uniform seeds and `mutate`. Uniform seeds come
// first, because they find most planted bugs within a second; `mutate` is for bugs that need
// several faults (results/mutants.md). Costs are counted in events, so that a hunt makes the same
// trials on every machine.
#pragma once

#include <cstdint>

#include "sim/explore/explorers/explorer.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

class TimeShares {
 public:
  explicit TimeShares(const ProtocolSpec& protocol)
      : opening_runs_left_(subject_of(protocol).opening_runs) {}

  Strategy next() const { return credit_of_mutate_ > 0 ? Strategy::kMutate : Strategy::kUniform; }

  void account(Strategy strategy, double cost) {
    if (opening_runs_left_ > 0) {
      --opening_runs_left_;
    } else {
      credit_of_mutate_ +=
          cost * (strategy == Strategy::kMutate ? kShareOfMutate - 1 : kShareOfMutate);
    }
  }

 private:
  static constexpr double kShareOfMutate = 2.0 / 3;

  uint64_t opening_runs_left_;
  double credit_of_mutate_ = 0;
};

}  // namespace seedbed
