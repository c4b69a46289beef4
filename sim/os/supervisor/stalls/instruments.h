// Instruments: the stalls and breakpoints of one node. A node has them only in a run with stalls,
// coverage or faults in functions. Its filter then also stops the calls that change memory or the
// signal mask.
//
// A stop at a breakpoint or at such a call is no step, and takes no virtual time. So a run in which
// no stall is chosen equals the run without instruments.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/aimed_places.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/function_watch.h"
#include "sim/os/supervisor/stalls/java_stalls.h"
#include "sim/os/supervisor/stalls/stalls.h"

namespace seedbed::guest {

class BlockWatcher;

class Instruments {
 public:
  // Null if the node needs none.
  static std::shared_ptr<Instruments> make(Kernel& kernel);
  Instruments(Kernel& kernel, const StallPlan& plan);

  Stalls& stalls() { return stalls_; }
  FunctionWatch& functions() { return functions_; }

  // Nothing if no thread is stalled, or held in a function.
  std::optional<Duration> end_of_next_stall() const;

  // Each of these may stall the thread, which then has Thread::held_until. Those that step it
  // return the stop, if one has come first.

  // Before a thread resumes.
  std::optional<Stop> before_stretch(Thread& thread);
  // A thread has stopped at a call, which need not be one that the supervisor handles.
  void at_call(Thread& thread);
  // Nothing if the thread's int3 is the program's own. Otherwise it is moved back to the site.
  std::optional<Breakpoints::Hit> recognise_breakpoint(Thread& thread);
  // Stalls the thread, or lets it pass. It is then after the instruction, or still before it.
  std::optional<Stop> at_breakpoint(Thread& thread, const Breakpoints::Hit& hit);

  // A debug register has stopped a thread of which JavaStalls::is_in_ambush() holds.
  std::optional<Stop> at_trap(Thread& thread);

  // Executes one instruction as if it had no breakpoint.
  std::optional<Stop> step_without_visit(Thread& thread);

  // Reads the tables and symbols that stalls in the process of `thread` will need.
  void fill_caches(const Thread& thread) const;

  // Call it right before a call takes effect.
  static void follow_memory_call(const Thread& thread);

 private:
  void update_breakpoints(const Thread& thread);
  void select_sites(Breakpoints::Module& module, Breakpoints& breakpoints);
  std::optional<Stop> stall_after_call(Thread& thread, std::string_view call);
  void choose_stall_at(Thread& thread, const Breakpoints::Hit& hit);
  // Takes out a breakpoint that is no stall site.
  void lift_for_good(const Thread& thread, const Breakpoints::Hit& hit);
  std::optional<Stop> step_for_walk(Thread& thread);
  void report_once(const std::string& detail);

  Kernel& kernel_;
  Stalls stalls_;
  JavaStalls java_{kernel_, stalls_};
  AimedPlaces aimed_{kernel_, stalls_};  // only for a plan that is aimed
  FunctionWatch functions_{kernel_};
  BlockWatcher* watcher_;
  int64_t credit_;  // the hits that the node can afford; it earns more with its calls
  std::set<std::string> reported_;
};

}  // namespace seedbed::guest
