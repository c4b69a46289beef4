// StallShare: divides the processor time of `auto` between trials with stalls and those without.
// A run with stalls can cost several others, and how many depends on its plan and on the program.
//
//   const bool has_stalls = share.are_stalls_due();
//   share.account(has_stalls, time_of_trial);
#pragma once

#include <chrono>
#include <cstdint>

namespace seedbed {

class StallShare {
 public:
  explicit StallShare(int stall_percent) : percent_(stall_percent) {}

  int percent() const { return percent_; }
  // False if all trials are of one kind.
  bool is_divided() const { return percent_ > 0 && percent_ < 100; }

  // The odds for the time are half of those for the runs, so 50 % of the runs mean a third of the
  // time. The next trial must fit into that, at a guessed cost of two without stalls.
  bool are_stalls_due() const {
    if (!is_divided()) return percent_ > 0;
    return trials_without_ > 0 && (time_with_ + 2 * mean_without_stalls()) * 2 * (100 - percent_) <=
                                      time_without_ * percent_;
  }

  void account(bool has_stalls, std::chrono::nanoseconds time) {
    (has_stalls ? time_with_ : time_without_) += time;
    if (!has_stalls) ++trials_without_;
  }

  // There must have been such a trial.
  std::chrono::nanoseconds mean_without_stalls() const { return time_without_ / trials_without_; }

 private:
  int percent_;
  std::chrono::nanoseconds time_with_{};
  std::chrono::nanoseconds time_without_{};
  int64_t trials_without_ = 0;
};

}  // namespace seedbed
