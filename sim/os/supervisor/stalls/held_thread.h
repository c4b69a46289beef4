// HeldThread: a thread that waits at the entry of a function, and what the others do meanwhile.
//
//   HeldThread held(kernel, thread, "sell", {});   // it runs no more
//   held.begin();                          // the others run
//   held.report();                         // to the Port, as a stall
//   held.release();
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

class HeldThread {
 public:
  struct Stop {
    bool has_stack = true;  // its callers can be found
    // It has Python's GIL. Once another thread has asked for that, it runs until CPython hands the
    // GIL over, and waits there. So threads switch only where CPython could switch them.
    bool has_global_lock = false;
  };

  HeldThread(Kernel& kernel, Thread& thread, const std::string& function, Stop stop);

  void begin() { begin_ = kernel_.latest_hold = kernel_.now(); }
  void report() const;
  void release() const { hold_until(kernel_.now()); }

  // Call it before each step of any thread.
  void note_step(const Thread& thread);
  // What the debug registers of `thread` must watch in its next stretch, and after a trap.
  std::vector<Watchpoint> watchpoints_for(const Thread& thread) const;
  std::vector<Watchpoint> at_trap(Thread& thread);

 private:
  enum class Lock { kNone, kHeld, kWanted, kDropped };
  struct Activity {
    std::string function;
    std::vector<std::string_view> calls;
  };

  void hold_until(Duration time) const;
  void note_call(const Thread& thread);
  std::string activities() const;

  Kernel& kernel_;
  int thread_;
  int process_;
  Lock lock_;
  std::string name_;
  std::string function_;
  std::string place_;  // may be empty
  Duration begin_{};
  bool have_others_run_ = false;
  size_t noted_calls_ = 0;
  std::vector<Activity> activities_;  // of the other threads, in order
};

}  // namespace seedbed::guest
