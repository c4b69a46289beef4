// Pacer: keeps supervised programs in step with their node's clock. The programs run ahead of that
// clock while they compute, and nothing may leave the node before the time that they have read.
//
//   for (;;) {
//     pacer.run_when_due(guest);    // Blocks.
//     pacer.catch_up(guest);        // Blocks.
//     send(guest.take_line());
//   }
#pragma once

#include <optional>

#include "sim/core/wait.h"
#include "sim/os/supervisor/guest.h"
#include "sim/programs/node/world_port.h"

namespace seedbed::programs {

class Pacer {
 public:
  // How a node waits in catch_up(). The hashes of recorded runs depend on it.
  enum class Waits { kOnItsClock, kUntilInput };

  // `port` must outlive this object.
  Pacer(Env& env, WorldPort& port, Waits waits)
      : env_(env), port_(port), waits_(waits), woken_(env.scheduler()) {}

  // The programs have new input.
  void wake() {
    is_woken_ = true;
    woken_.notify_all();
  }

  // Blocks until the programs have input or a timer is due, and runs them. Throws ChildFailure.
  void run_when_due(guest::Guest& guest) {
    while (!is_woken_ && (!next_timer || until(*next_timer) > Duration::zero()))
      woken_.wait_for(next_timer ? until(*next_timer) : kForever);
    is_woken_ = false;
    next_timer = guest.run(port_);
    port_.emit_events();
  }

  // Blocks until the node's clock has reached that of the programs.
  void catch_up(const guest::Guest& guest) {
    while (until(guest.now()) > Duration::zero()) {
      if (waits_ == Waits::kOnItsClock) {
        env_.sleep(until(guest.now()));
      } else {
        woken_.wait_for(until(guest.now()));
      }
    }
  }

  std::optional<Duration> next_timer;  // by the node's clock

 private:
  Duration until(Duration time) const { return time - port_.monotonic_time(); }

  Env& env_;
  WorldPort& port_;
  Waits waits_;
  Signal woken_;
  bool is_woken_ = false;
};

}  // namespace seedbed::programs
