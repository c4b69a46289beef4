// FunctionWatch: notices when a thread of a node's main command enters a function that the
// FunctionPort awaits, and holds the thread there. Instruments calls it.
//
// Native code has a breakpoint at each awaited entry. In Java and Python, the four debug registers
// watch the first awaited functions. Other interpreters have their system calls as functions.
// docs/decisions/0040-faults-in-functions.md gives the reasons.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/frames/script_functions.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/function_survey.h"
#include "sim/os/supervisor/stalls/held_thread.h"
#include "sim/os/supervisor/stalls/interpreters.h"

namespace seedbed::guest {

class FunctionWatch {
 public:
  explicit FunctionWatch(Kernel& kernel) : kernel_(kernel) {}

  void begin_slice();
  // True if a thread has been held in this slice.
  bool ends_slice() const { return ends_slice_; }
  // True if the process of `thread` needs its modules scanned.
  bool watches(const Thread& thread) const;
  void note_step(const Thread& thread);
  // Returns true if it uses the debug registers of `thread` in this stretch.
  bool before_stretch(Thread& thread);

  // These two return true if the thread is now held.
  bool at_entry(Thread& thread, const Breakpoints::Hit& hit);
  bool at_call(Thread& thread, std::string_view call);
  // A debug register has stopped the thread. Returns false if it is none of ours.
  bool at_trap(Thread& thread);

  bool holds_thread() const { return held_.has_value(); }
  // These need a thread that is held.
  HeldThread& held_thread();
  void release_thread();

 private:
  bool is_awaited(std::string_view function) const;
  std::set<uint32_t> awaited_entries_in(const OwnFunctions& functions) const;
  void read_script_if_due(const Thread& thread) const;
  std::vector<Watchpoint> watchpoints_for(const Thread& thread);
  bool enter(Thread& thread, const std::string& function, HeldThread::Stop stop);

  Kernel& kernel_;
  StallRegisters registers_{kernel_};
  std::vector<std::string> awaited_;
  std::optional<FunctionSurvey> survey_;
  uint64_t round_ = 0;  // grows when `awaited_` or `survey_` change
  std::optional<HeldThread> held_;
  bool ends_slice_ = false;
  // Of the current stretch: the thread whose registers are in use, and the functions in them.
  int watched_thread_ = 0;
  std::vector<const ScriptFunction*> watched_functions_;
};

}  // namespace seedbed::guest
