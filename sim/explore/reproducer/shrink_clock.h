// ShrinkClock: the time that the simplification of a failure has taken.
//
//   ShrinkClock clock(/*counts_processor_time=*/true);
//   while (clock.spent() < budget) try_another_edit();
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "sim/os/process/process_tree.h"

namespace seedbed {

class ShrinkClock {
 public:
  // It counts either the elapsed time, or the processor time of this process and its descendants,
  // which other jobs on the machine do not use up.
  explicit ShrinkClock(bool counts_processor_time)
      : counts_processor_time_(counts_processor_time) {}

  // `workers` are at work side by side. They count as one, as they would on an idle machine.
  std::chrono::nanoseconds spent(size_t workers = 1) {
    const auto now = std::chrono::steady_clock::now();
    if (!counts_processor_time_) return now - begin_;
    if (now - last_sample_ >= kPeriodOfSamples) {
      last_sample_ = now;
      // The total falls when a worker is killed.
      const std::chrono::nanoseconds total = own_tree_processor_time();
      computed_ += (std::max(total, last_total_) - last_total_) /
                   std::max<int64_t>(static_cast<int64_t>(workers), 1);
      last_total_ = total;
    }
    return computed_;
  }

 private:
  static constexpr std::chrono::milliseconds kPeriodOfSamples{250};

  bool counts_processor_time_;
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point last_sample_ = begin_;
  std::chrono::nanoseconds last_total_ = own_tree_processor_time();
  std::chrono::nanoseconds computed_{};
};

}  // namespace seedbed
