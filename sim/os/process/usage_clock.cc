#include "sim/os/process/usage_clock.h"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "sim/core/time.h"
#include "sim/os/process/child.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/real_deadline.h"

namespace seedbed {
namespace {

// A longer gap between two readings means that the caller was suspended, as by Ctrl-Z.
constexpr Duration kMaxGap = std::chrono::seconds(1);
// The period grows to this share of the real time, and to this length.
constexpr int kSamplesInRealTime = 16;
constexpr Duration kMaxGrownPeriod = std::chrono::milliseconds(250);

}  // namespace

void UsageClock::resume() { last_reading_ = coarse_real_time(); }

bool UsageClock::is_due() {
  const Duration now = coarse_real_time();
  since_sample_ += std::min(now - last_reading_.value_or(now), kMaxGap);
  last_reading_ = now;
  return since_sample_ >= period_;
}

void UsageClock::add(const Usage& usage) {
  const Duration interval = std::exchange(since_sample_, {});
  real_ += interval;
  const Usage last = last_sample_.value_or(Usage{.processor_time = usage.processor_time});
  // A total falls if a process is missed, and may rise again with the next sample.
  const Duration total = std::max(usage.processor_time, last.processor_time);
  const Duration computed = total - last.processor_time;
  computed_ += computed;
  last_sample_ = {.processor_time = total, .is_asleep = usage.is_asleep};
  const Duration period = period_;
  period_ = std::max(period, std::min(real_ / kSamplesInRealTime, kMaxGrownPeriod));
  if (!usage.is_asleep) return;
  // A program that has run since the last sample may have waited for a processor for most of a long
  // interval.
  const bool slept_throughout = last.is_asleep && computed == Duration::zero();
  const Duration credible = slept_throughout ? interval : std::min(interval, 2 * period);
  slept_ += std::max(credible - computed, Duration::zero());
}

// The message is a part of the trace, so it has no measured figure.
void check_real_time(const UsageClock& clock, std::chrono::milliseconds limit) {
  if (RealDeadline* const deadline = ProgramScope::inputs().deadline;
      deadline != nullptr && deadline->strike())
    throw ChildStarved("was abandoned at the time limit of the command");
  if (clock.real() <= limit) return;
  throw ChildStarved(fmt::format(
      "got too little processor time in {} ms of real time (the machine is too busy; raise {})",
      limit.count(), kRealStepOption));
}

Duration coarse_real_time() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  return std::chrono::seconds(now.tv_sec) + Duration(now.tv_nsec);
}

}  // namespace seedbed
