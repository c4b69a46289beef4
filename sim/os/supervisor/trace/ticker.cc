#include "sim/os/supervisor/trace/ticker.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <ctime>
#include <system_error>

#include "sim/core/host/shortage.h"

namespace seedbed::guest {
namespace {

// Seedbed uses SIGALRM and SIGPROF for other purposes.
int tick_signal() { return SIGRTMIN + 5; }

timer_t create_tick_timer() {
  struct sigaction action {};
  action.sa_handler = [](int) {};
  action.sa_flags = SA_ONSTACK;
  sigaction(tick_signal(), &action, nullptr);
  sigset_t tick;
  sigemptyset(&tick);
  sigaddset(&tick, tick_signal());
  sigprocmask(SIG_UNBLOCK, &tick, nullptr);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = tick_signal();
  event._sigev_un._tid = static_cast<pid_t>(syscall(SYS_gettid));
  timer_t timer{};
  if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0)
    throw std::system_error(note_host_error(errno), std::generic_category(), "timer_create");
  return timer;
}

void set_tick_period(std::chrono::nanoseconds period) {
  static timer_t timer{};
  static long owner = 0;  // a fork inherits no timers
  if (const long self = period.count() == 0 ? owner : syscall(SYS_gettid); self != owner) {
    timer = create_tick_timer();
    owner = self;
  }
  const timespec interval{.tv_sec = 0, .tv_nsec = period.count()};
  const itimerspec setting{.it_interval = interval, .it_value = interval};
  timer_settime(timer, 0, &setting, nullptr);
}

}  // namespace

Ticker::Ticker(std::chrono::microseconds period) { set_tick_period(period); }
Ticker::~Ticker() { set_tick_period({}); }

}  // namespace seedbed::guest
