// Timers that send a signal or make a descriptor readable.
#include <fcntl.h>
#include <poll.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "sim/os/supervisor/calls/clocks.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/signals.h"

namespace seedbed::guest {
namespace {

// An armed timer never shows zero, which would mean that it is disarmed.
Duration time_left(const Kernel& kernel, const Timer& timer) {
  if (!timer.next) return Duration::zero();
  return std::max<Duration>(kernel.time_until(*timer.next), std::chrono::microseconds(1));
}

void arm_relative(const Kernel& kernel, Timer& timer, Duration value) {
  timer.next = value == Duration::zero() ? std::nullopt : std::optional(kernel.after(value));
}

itimerspec setting_of(const Kernel& kernel, const Timer& timer) {
  return {to_timespec(timer.interval), to_timespec(time_left(kernel, timer))};
}

// timer_settime(2) and timerfd_settime(2) have the same arguments after the first.
Outcome set_timer(const Call& call, Timer& timer) {
  static_assert(TIMER_ABSTIME == TFD_TIMER_ABSTIME);
  const Duration interval = call.read_duration(call[2] + offsetof(itimerspec, it_interval));
  const Duration value = call.read_duration(call[2] + offsetof(itimerspec, it_value));
  call.write(call[3], setting_of(call.kernel, timer));
  timer.interval = interval;
  arm_relative(call.kernel, timer, value);
  if (timer.next && (call[1] & TIMER_ABSTIME) != 0) timer.next = {value, timer.clock};
  return 0;
}

Timer& alarm_of(const Call& call) {
  if (call.process.alarm == nullptr) {
    call.process.alarm =
        call.kernel.add_timer([&kernel = call.kernel, &process = call.process](uint64_t) {
          send_signal(kernel, process, signal_from(process, SIGALRM, SI_KERNEL));
        });
  }
  return *call.process.alarm;
}

Outcome sys_alarm(const Call& call) {
  Timer& timer = alarm_of(call);
  const auto left = std::chrono::ceil<std::chrono::seconds>(time_left(call.kernel, timer));
  timer.interval = {};
  arm_relative(call.kernel, timer, std::chrono::seconds(static_cast<uint32_t>(call[0])));
  return left.count();
}

Outcome sys_getitimer(const Call& call) {
  if (call.integer(0) < ITIMER_REAL || call.integer(0) > ITIMER_PROF) return -EINVAL;
  const itimerspec setting =
      call.integer(0) == ITIMER_REAL ? setting_of(call.kernel, alarm_of(call)) : itimerspec{};
  call.write(call[1], itimerval{{setting.it_interval.tv_sec, setting.it_interval.tv_nsec / 1000},
                                {setting.it_value.tv_sec, setting.it_value.tv_nsec / 1000}});
  return 0;
}

Outcome sys_setitimer(const Call& call) {
  if (call.integer(0) != ITIMER_REAL) return call.unsupported("processor time", EINVAL);
  const auto setting = call[1] == 0 ? itimerval{} : call.read<itimerval>(call[1]);
  const auto duration = [](const timeval& time) {
    return duration_of(time.tv_sec, std::clamp<int64_t>(time.tv_usec, -1, 1'000'000) * 1000);
  };
  sys_getitimer(call.with(ITIMER_REAL, call[2]));
  alarm_of(call).interval = duration(setting.it_interval);
  arm_relative(call.kernel, alarm_of(call), duration(setting.it_value));
  return 0;
}

bool is_valid_notification(const Call& call, const sigevent& event) {
  if (event.sigev_notify == SIGEV_NONE) return true;
  if (event.sigev_signo < 1 || event.sigev_signo >= NSIG) return false;
  if (event.sigev_notify != SIGEV_THREAD_ID)
    return event.sigev_notify == SIGEV_SIGNAL || event.sigev_notify == SIGEV_THREAD;
  const Thread* const thread = call.kernel.find_thread(event._sigev_un._tid);
  return thread != nullptr && &thread->process == &call.process;
}

Outcome sys_timer_create(const Call& call) {
  const ClockKind clock = clock_to_wait_on(call);
  auto& timers = call.process.timers;
  const int id = timers.empty() ? 0 : timers.rbegin()->first + 1;
  sigevent event{.sigev_value = {.sival_int = id}, .sigev_signo = SIGALRM};
  if (call[1] != 0) event = call.read<sigevent>(call[1]);
  const bool is_silent = event.sigev_notify == SIGEV_NONE;
  if (!is_valid_notification(call, event)) return -EINVAL;
  call.write(call[2], id);
  timers[id] = call.kernel.add_timer(
      [=, &kernel = call.kernel, &process = call.process](uint64_t expirations) {
        const bool names_thread = event.sigev_notify == SIGEV_THREAD_ID;
        Thread* const thread = names_thread ? kernel.find_thread(event._sigev_un._tid) : nullptr;
        if (is_silent || (names_thread && thread == nullptr)) return;
        siginfo_t info{.si_signo = event.sigev_signo, .si_code = SI_TIMER};
        info.si_timerid = id;
        info.si_overrun = static_cast<int>(expirations - 1);
        info.si_value = event.sigev_value;
        send_signal(kernel, process, info, thread);
      });
  timers[id]->clock = clock;
  return 0;
}

Timer& posix_timer(const Call& call) {
  const auto found = call.process.timers.find(call.integer(0));
  if (found == call.process.timers.end()) throw CallError{EINVAL};
  return *found->second;
}

Outcome sys_timer_settime(const Call& call) {
  call.lenient_flags(1, TIMER_ABSTIME);
  return set_timer(call, posix_timer(call));
}

Outcome sys_timer_gettime(const Call& call) {
  call.write(call[1], setting_of(call.kernel, posix_timer(call)));
  return 0;
}

Outcome sys_timer_delete(const Call& call) {
  return call.process.timers.erase(call.integer(0)) == 1 ? 0 : -EINVAL;
}

class TimerDescription final : public Description {
 public:
  TimerDescription(Kernel& kernel, ClockKind clock)
      : timer_(kernel.add_timer([this](uint64_t expirations) {
          expirations_ += expirations;
          ++wakeups_;
        })) {
    timer_->clock = clock;
    flags = O_RDWR;
  }

  int64_t read(Thread& /*reader*/, size_t max_bytes, std::string& bytes) override {
    if (max_bytes < sizeof(expirations_)) return -EINVAL;
    if (expirations_ == 0) return -EAGAIN;
    bytes.assign(reinterpret_cast<const char*>(&expirations_), sizeof(expirations_));
    expirations_ = 0;
    return std::ssize(bytes);
  }
  uint32_t events(const Thread& /*poller*/) const override { return expirations_ > 0 ? POLLIN : 0; }
  uint64_t wakeups() const override { return wakeups_; }

  Timer& timer() { return *timer_; }
  void forget_expirations() { expirations_ = 0; }

 private:
  std::shared_ptr<Timer> timer_;
  uint64_t expirations_ = 0;
  uint64_t wakeups_ = 0;
};

TimerDescription& timer_description(const Call& call) {
  auto* const timer = dynamic_cast<TimerDescription*>(call.description(call.integer(0)).get());
  if (timer == nullptr) throw CallError{EINVAL};
  return *timer;
}

Outcome sys_timerfd_create(const Call& call) {
  const int flags = call.flags(1, TFD_CLOEXEC | TFD_NONBLOCK);
  const int id = call.integer(0);
  if (id == CLOCK_REALTIME_ALARM || id == CLOCK_BOOTTIME_ALARM)
    return call.unsupported("an alarm clock", EPERM);
  if (id != CLOCK_REALTIME && id != CLOCK_MONOTONIC && id != CLOCK_BOOTTIME) return -EINVAL;
  return call.install(std::make_shared<TimerDescription>(call.kernel, clock_to_wait_on(call)),
                      flags);
}

Outcome sys_timerfd_settime(const Call& call) {
  constexpr int kWatchesForJumps = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET;
  const int flags = call.flags(1, kWatchesForJumps);
  TimerDescription& description = timer_description(call);
  // The timer works, but a jump of the clock does not cancel it.
  if (flags == kWatchesForJumps && description.timer().clock == ClockKind::kWall)
    call.unsupported("TFD_TIMER_CANCEL_ON_SET");
  const Outcome result = set_timer(call, description.timer());
  description.forget_expirations();
  return result;
}

Outcome sys_timerfd_gettime(const Call& call) {
  call.write(call[1], setting_of(call.kernel, timer_description(call).timer()));
  return 0;
}

}  // namespace

Family timer_calls() {
  return {{"alarm", sys_alarm},
          {"getitimer", sys_getitimer},
          {"setitimer", sys_setitimer},
          {"timer_create", sys_timer_create},
          {"timer_settime", sys_timer_settime},
          {"timer_gettime", sys_timer_gettime},
          {"timer_delete", sys_timer_delete},
          {"timerfd_create", sys_timerfd_create},
          {"timerfd_settime", sys_timerfd_settime},
          {"timerfd_gettime", sys_timerfd_gettime}};
}

}  // namespace seedbed::guest
