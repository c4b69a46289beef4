// TimeBudget: how long the explanation of a failure may take.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "sim/child/process_tree.h"
#include "sim/child/usage_clock.h"

namespace seedbed {

class TimeBudget {
 public:
  // Without an `elapsed` time, the processor time of this process and its descendants counts.
  explicit TimeBudget(std::optional<std::chrono::milliseconds> elapsed) : elapsed_(elapsed) {}

  // True once that many thirds are used up.
  bool has_used_thirds(int thirds) {
    const std::chrono::nanoseconds now = coarse_real_time();
    if (elapsed_) return now - begin_ >= *elapsed_ * thirds / 3;
    if (now - last_sample_ >= kPeriodOfSamples) {
      last_sample_ = now;
      // The total falls when a worker is killed.
      const std::chrono::nanoseconds total = own_tree_processor_time();
      computed_ += std::max(total, last_total_) - last_total_;
      last_total_ = total;
    }
    return computed_ >= kProcessorTime * thirds / 3;
  }

 private:
  static constexpr std::chrono::seconds kProcessorTime{90};
  static constexpr std::chrono::milliseconds kPeriodOfSamples{250};

  std::optional<std::chrono::milliseconds> elapsed_;
  std::chrono::nanoseconds begin_ = coarse_real_time();
  std::chrono::nanoseconds last_sample_ = begin_;
  std::chrono::nanoseconds last_total_ = own_tree_processor_time();
  std::chrono::nanoseconds computed_{};
};

}  // namespace seedbed
