#include "sim/os/supervisor/work/work_meter.h"

#include <algorithm>
#include <bit>

namespace seedbed::guest {
namespace {

// The first count comes early, and the later ones whenever the streak has grown fourfold.
constexpr int64_t kReadingsAtFirstCount = 64;
constexpr int64_t kReadingsAtSecondCount = 1024;
constexpr size_t kMaxGrowthsOfStreak = 20;
constexpr std::array<size_t, 3> kStepsOfCount{1024, 8192, 32768};
// For a gap that was too long to count, once, twice, or more often in a row.
constexpr std::array<Duration, 3> kChargeOfLongGap{
    std::chrono::microseconds(64), std::chrono::microseconds(128), std::chrono::microseconds(500)};
// The cost of a reading itself covers a shorter gap.
constexpr size_t kFreeInstructions = 512;

}  // namespace

size_t WorkMeter::stage() const { return std::min(streak_.counts, kStages - 1); }

int64_t WorkMeter::readings_at_next_count() const {
  if (streak_.counts == 0) return kReadingsAtFirstCount;
  if (streak_.counts > kMaxGrowthsOfStreak) return INT64_MAX;
  return kReadingsAtSecondCount << 2 * (streak_.counts - 1);
}

// A count costs as much as thousands of system calls, so a thread that has many streaks repeats it
// ever more rarely. But a large charge always needs a new count.
size_t WorkMeter::begin_due_count() {
  if (streak_.readings < readings_at_next_count()) return 0;
  History& history = history_[stage()];
  if (std::has_single_bit(++history.uses) || (history.last.is_long && stage() > 0))
    return kStepsOfCount[stage()];
  end_count(history.last);
  return 0;
}

// An instruction costs a nanosecond. The rounding makes it unlikely that another processor, for
// which libraries choose other instructions, changes the charge.
void WorkMeter::end_count(const GapCount& count) {
  history_[stage()].last = count;
  ++streak_.counts;
  streak_.long_counts = count.is_long ? std::min(streak_.long_counts + 1, kStages) : 0;
  const size_t gap = count.steps / (count.readings + 1);
  streak_.charge = count.is_long ? kChargeOfLongGap[streak_.long_counts - 1]
                                 : Duration(gap < kFreeInstructions ? 0 : std::bit_floor(gap));
}

int64_t WorkMeter::readings_until_stop() const {
  const int64_t in_turn = kTurnOfWork / std::max(streak_.charge, kTurnOfWork / kReadingsPerPoll);
  return std::clamp<int64_t>(readings_at_next_count() - streak_.readings, 1, in_turn);
}

Duration WorkMeter::add_readings(int64_t readings) {
  streak_.readings += readings;
  return readings * streak_.charge;
}

bool WorkMeter::take_poll() {
  if (streak_.readings < (streak_.polls + 1) * kReadingsPerPoll) return false;
  ++streak_.polls;
  return true;
}

}  // namespace seedbed::guest
