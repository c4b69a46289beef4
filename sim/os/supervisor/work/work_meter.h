// WorkMeter: the virtual time that a thread pays for working between its readings of the clock.
//
//   if (const size_t steps = meter.begin_due_count()) meter.end_count(count_gaps(steps));
//   run(meter.readings_until_stop());
//   kernel.advance_clock(meter.add_readings(readings));
//
// A streak is a thread's readings without any other system call. At certain lengths of the streak,
// single steps count the instructions between a few readings, and that sets the charge for the
// following ones. docs/decisions/0031-time-for-work.md gives the reasons.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "sim/core/time.h"

namespace seedbed::guest {

// A thread that reads the clock this often without a system call is waiting for time to pass.
inline constexpr int64_t kReadingsPerPoll = 1000;
// The virtual time after which a working thread lets the others and the world have a turn.
inline constexpr Duration kTurnOfWork = std::chrono::milliseconds(1);

// What single steps have shown of the gaps between readings.
struct GapCount {
  static constexpr size_t kEnoughReadings = 8;

  size_t steps = 0;
  size_t readings = 0;
  bool is_long = false;  // the steps were used up, at least half of them in the last gap
};

class WorkMeter {
 public:
  // The number of steps that the count may take; 0 if none is due.
  size_t begin_due_count();
  void end_count(const GapCount& count);

  // At least 1.
  int64_t readings_until_stop() const;
  // Returns their charge, apart from the cost of the readings themselves.
  Duration add_readings(int64_t readings);
  // True once for each kReadingsPerPoll readings of a streak.
  bool take_poll();
  void end_streak() { streak_ = {}; }

 private:
  static constexpr size_t kStages = 3;

  struct Streak {
    int64_t readings = 0;
    int64_t polls = 0;
    size_t counts = 0;
    size_t long_counts = 0;  // in a row
    Duration charge{};       // for each reading
  };
  struct History {
    uint64_t uses = 0;
    GapCount last;
  };

  int64_t readings_at_next_count() const;
  size_t stage() const;

  Streak streak_;
  std::array<History, kStages> history_{};
};

}  // namespace seedbed::guest
