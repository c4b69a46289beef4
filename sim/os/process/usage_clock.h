// UsageClock: the time that counts against a program's limit. That is its processor time, and the
// real time in which all its threads sleep. Waiting for a processor does not count.
//
//   UsageClock clock;
//   while (!has_answered()) {
//     if (clock.is_due()) clock.add(usage_of_trees({pid}));
//     if (clock.used() > limit) return kHung;
//   }
//
// Counting begins with the first sample, so whatever ends within one period costs no sample.
// The period grows with the real time, so that a long wait for a processor costs few samples.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "sim/os/process/process_tree.h"

namespace seedbed {

// The option that raises ChildLimits::real_step.
inline constexpr std::string_view kRealStepOption = "limits.real_step_ms";

class UsageClock {
 public:
  static constexpr std::chrono::milliseconds kUsualPeriod{20};

  // Reads no clock. Real time counts from the first call of resume() or is_due().
  UsageClock() = default;
  explicit UsageClock(std::chrono::nanoseconds period) : period_(period) {}

  // The real time since the last call of is_due() does not count.
  void resume();
  // True if it is time for add(). Makes no system call.
  bool is_due();
  // Takes a sample of the program's totals.
  void add(const Usage& usage);

  std::chrono::nanoseconds period() const { return period_; }
  std::chrono::nanoseconds computed() const { return computed_; }
  std::chrono::nanoseconds slept() const { return slept_; }
  std::chrono::nanoseconds used() const { return computed_ + slept_; }
  // Up to the last sample, and without the time for which the caller was suspended.
  std::chrono::nanoseconds real() const { return real_; }

 private:
  std::chrono::nanoseconds period_ = kUsualPeriod;
  std::optional<std::chrono::nanoseconds> last_reading_;
  std::chrono::nanoseconds since_sample_{};
  std::optional<Usage> last_sample_;
  std::chrono::nanoseconds computed_{};
  std::chrono::nanoseconds slept_{};
  std::chrono::nanoseconds real_{};
};

// Throws ChildStarved if `clock` shows more real time than `limit`, or at a RealDeadline.
void check_real_time(const UsageClock& clock, std::chrono::milliseconds limit);

// The host's monotonic clock, to a few milliseconds. Unlike the precise one it needs no rdtsc.
std::chrono::nanoseconds coarse_real_time();

}  // namespace seedbed
