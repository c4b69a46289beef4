#include "tools/cli/common/interrupt.h"

#include <unistd.h>

#include <array>
#include <cstdint>
#include <ctime>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/guard.h"
#include "sim/driver/files/output_file.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {
namespace {

// A signal handler can only reach what is static.
volatile sig_atomic_t interrupts = 0;
volatile int64_t first_ms = 0;
// After a SIGTERM, each of these sends another one, unless the command has ended by then.
struct GraceTimer {
  clockid_t clock;
  time_t seconds;
  timer_t id = {};
};
constinit std::array grace_timers{GraceTimer{CLOCK_PROCESS_CPUTIME_ID, 3},
                                  GraceTimer{CLOCK_MONOTONIC, 25}};
pid_t owner_of_timers = 0;  // a fork inherits none

void create_grace_timers() {
  if (std::exchange(owner_of_timers, getpid()) == getpid()) return;
  for (GraceTimer& timer : grace_timers) {
    sigevent event{};
    event.sigev_notify = SIGEV_SIGNAL;
    event.sigev_signo = SIGTERM;
    if (timer_create(timer.clock, &event, &timer.id) != 0) owner_of_timers = 0;
  }
}

void start_grace_timers() {
  const ChildDoor door;
  for (const GraceTimer& timer : grace_timers) {
    const itimerspec once{.it_interval = {}, .it_value = {.tv_sec = timer.seconds, .tv_nsec = 0}};
    if (owner_of_timers == getpid()) timer_settime(timer.id, 0, &once, nullptr);
  }
}

int64_t now_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return static_cast<int64_t>(now.tv_sec) * 1000 + now.tv_nsec / 1'000'000;
}

// timeout(1) sends its signal to the process and then to its group: that is one wish, not two.
void on_signal(int signal) {
  const RunArena::Outside outside;  // it may come in a run, whose code has no part in it
  constexpr int64_t kOneWishMs = 500;
  if (interrupts == 0) {
    first_ms = now_ms();
    interrupts = 1;
    if (signal == SIGTERM) start_grace_timers();
  } else if (now_ms() - first_ms > kOneWishMs) {
    const ChildDoor door;
    remove_unfinished_output();
    TemporaryRoot::remove();
    ::signal(signal, SIG_DFL);
    raise(signal);
  }
}

}  // namespace

InterruptGuard::InterruptGuard() {
  interrupts = 0;
  create_grace_timers();
  struct sigaction action {};
  action.sa_handler = on_signal;
  sigaction(SIGINT, &action, &before_int_);
  sigaction(SIGTERM, &action, &before_term_);
  struct sigaction ignore {};
  ignore.sa_handler = SIG_IGN;
  sigaction(SIGXFSZ, &ignore, &before_file_size_);
}

InterruptGuard::~InterruptGuard() {
  sigaction(SIGINT, &before_int_, nullptr);
  sigaction(SIGTERM, &before_term_, nullptr);
  sigaction(SIGXFSZ, &before_file_size_, nullptr);
}

bool interrupted() { return interrupts != 0; }

}  // namespace seedbed
