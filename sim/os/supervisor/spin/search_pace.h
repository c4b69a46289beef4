// SearchPace: decides when the supervisor searches the threads of one node for spin loops. It looks
// soon after it has found one, later after each miss, and not at all while misses have cost too
// much. All times are processor time, and none of them changes where a thread is parked.
#pragma once

#include <chrono>
#include <cstddef>
#include <set>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

class SearchPace {
 public:
  // How long a thread computes without a system call before the first look at it.
  std::chrono::microseconds patience() const;
  // The period of the Ticker that must exist while a thread runs.
  std::chrono::microseconds tick_period() const;

  void add_computing(Duration time) { computed_ += time; }
  bool may_search() const;
  void add_miss(Duration cost);
  // `addresses` are those of the instructions in one period of the loop.
  void add_spin(const std::vector<Address>& addresses);

  bool is_in_known_loop(Address address) const { return known_addresses_.contains(address); }
  size_t longest_period() const { return longest_period_; }

 private:
  static constexpr int kMaxDoublings = 6;

  int doublings_ = kMaxDoublings;  // of the patience
  Duration computed_{};
  Duration cost_of_misses_{};
  std::set<Address> known_addresses_;
  size_t longest_period_ = 0;
};

}  // namespace seedbed::guest
