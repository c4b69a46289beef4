// Reading clocks, and sleeping.
#include "sim/os/supervisor/calls/clocks.h"

#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>

#include <algorithm>
#include <ctime>

#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {
namespace {

constexpr Duration kClockTick = std::chrono::milliseconds(10);  // of times(2)

// Negative ids name the processor time of a certain process or thread.
bool measures_processor_time(int id) {
  return id < 0 || id == CLOCK_PROCESS_CPUTIME_ID || id == CLOCK_THREAD_CPUTIME_ID;
}

ClockKind clock_kind(int id) {
  switch (id) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_TAI: return ClockKind::kWall;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_BOOTTIME: return ClockKind::kMonotonic;
    default: throw CallError{EINVAL};
  }
}

timeval to_timeval(Duration duration) {
  const timespec time = to_timespec(duration);
  return {.tv_sec = time.tv_sec, .tv_usec = time.tv_nsec / 1000};
}

// The vDSO answers most readings. A thread that gets here has made many in a row.
Outcome after_reading(const Call& call, int64_t result) {
  return call.thread.polls_clock ? call.fruitless(result) : result;
}

Outcome sys_clock_gettime(const Call& call) {
  const int id = call.integer(0);
  if (measures_processor_time(id)) {
    call.write(call[1], to_timespec(processor_time(call.kernel)));
    return 0;
  }
  call.write(call[1], to_timespec(call.kernel.read_clock(clock_kind(id))));
  return after_reading(call, 0);
}

Outcome sys_gettimeofday(const Call& call) {
  call.write(call[0], to_timeval(call.kernel.read_clock(ClockKind::kWall)));
  call.write(call[1], uint64_t{0});  // the time zone
  return after_reading(call, 0);
}

Outcome sys_time(const Call& call) {
  const time_t seconds = to_timespec(call.kernel.read_clock(ClockKind::kWall)).tv_sec;
  call.write(call[0], seconds);
  return after_reading(call, seconds);
}

Outcome sys_clock_getres(const Call& call) {
  if (!measures_processor_time(call.integer(0))) clock_kind(call.integer(0));
  call.write(call[1], to_timespec(Duration(1)));
  return 0;
}

Outcome sys_clock_nanosleep(const Call& call) {
  const ClockKind clock = clock_to_wait_on(call);
  const Duration time = call.read_duration(call[2]);
  if ((call.lenient_flags(1, TIMER_ABSTIME) & TIMER_ABSTIME) != 0)
    return call.wait({.deadline = Deadline{time, clock}});
  const Deadline deadline = call.kernel.after(time);
  return call.wait({.deadline = deadline,
                    .interrupted = [call, deadline]() -> Outcome {
                      call.write(call[3], to_timespec(call.kernel.time_until(deadline)));
                      return std::nullopt;
                    },
                    .slack = std::max(call.kernel.options.min_sleep - time, Duration::zero())});
}

Outcome sys_nanosleep(const Call& call) {
  return sys_clock_nanosleep(call.with(CLOCK_MONOTONIC, 0, call[0], call[1]));
}

Outcome sys_times(const Call& call) {
  call.write(call[0], tms{.tms_utime = processor_time(call.kernel) / kClockTick});
  return call.kernel.read_clock(ClockKind::kMonotonic) / kClockTick;
}

Outcome sys_getrusage(const Call& call) {
  const int who = call.integer(0);
  if (who != RUSAGE_SELF && who != RUSAGE_THREAD && who != RUSAGE_CHILDREN) return -EINVAL;
  rusage usage{};
  if (who != RUSAGE_CHILDREN) usage.ru_utime = to_timeval(processor_time(call.kernel));
  call.write(call[1], usage);
  return 0;
}

}  // namespace

ClockKind clock_to_wait_on(const Call& call) {
  const int id = call.integer(0);
  if (measures_processor_time(id)) call.refuse("processor time", EINVAL);
  if (id == CLOCK_REALTIME_ALARM || id == CLOCK_BOOTTIME_ALARM)
    call.refuse("an alarm clock", EPERM);
  if (id == CLOCK_REALTIME_COARSE || id == CLOCK_MONOTONIC_COARSE || id == CLOCK_MONOTONIC_RAW)
    throw CallError{EOPNOTSUPP};
  return clock_kind(id);
}

Duration processor_time(const Kernel& kernel) {
  return std::chrono::microseconds(kernel.calls) + kernel.time_of_work;
}

Family clock_calls() {
  return {{"clock_gettime", sys_clock_gettime},
          {"gettimeofday", sys_gettimeofday},
          {"time", sys_time},
          {"clock_getres", sys_clock_getres},
          {"clock_nanosleep", sys_clock_nanosleep},
          {"nanosleep", sys_nanosleep},
          {"times", sys_times},
          {"getrusage", sys_getrusage}};
}

}  // namespace seedbed::guest
