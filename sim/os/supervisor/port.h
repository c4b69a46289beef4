// Port: all that a supervised program learns from the simulated world, apart from its input.
// No function may block a fiber, because the guard's door is open while the supervisor calls it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/random.h"
#include "sim/core/time.h"
#include "sim/os/supervisor/stalls/stall_plan.h"

namespace seedbed::guest {

struct AimedStall;
class FunctionPort;
class SpinSites;

// A limit of the supervisor that a program has run into.
enum class Limitation {
  kUnsupportedCall,  // the detail names the system call
  kRoutineCall,      // an unsupported call that the program's runtime tries and does without
  kParkedLoop,       // the detail names the place of the loop
  kBreakpoints,      // the detail is a sentence
};

class Port {
 public:
  virtual ~Port() = default;

  // The node's monotonic clock and its time of day, both counted from the start of the world.
  virtual Duration monotonic_time() = 0;
  virtual Duration wall_time() = 0;
  // 64 random bits. The supervisor derives entropy and addresses from them.
  virtual uint64_t random_bits() = 0;
  // The priority of a thread that has taken `steps` steps, and has given way to others `yields`
  // times. The lowest runs first. It is 0 for all threads or for none.
  virtual uint64_t priority(int /*thread*/, uint64_t /*yields*/, uint64_t /*steps*/) { return 0; }
  // Chooses which of `runnable` threads (at least two) runs next. They are in order of priority.
  // Among equal ones, the one that ran last is first, then the one that has been runnable longest.
  virtual size_t choose_thread(size_t runnable) = 0;
  virtual void report(Limitation limitation, std::string_view detail) = 0;
  // How long a request of io_submit(2) stays in the device's queue before it takes effect.
  virtual Duration choose_io_delay() { return {}; }

  // The plan must not change. Threads stall only while may_stall() is true.
  virtual StallPlan stall_plan() { return {}; }
  virtual bool may_stall() { return false; }
  // The offsets in the file called `module` at which a replay has yet to stall.
  virtual std::vector<uint64_t> listed_stall_sites(std::string_view /*module*/) { return {}; }
  // The points at which a replay has yet to stall.
  virtual std::vector<std::string> listed_stall_points() { return {}; }
  // The length of the stall at that visit of a point, or zero.
  virtual Duration choose_stall(std::string_view /*point*/, uint64_t /*visit*/, Ratio /*odds*/,
                                Duration /*longest*/) {
    return {};
  }
  // `is_users`: the sentence locates the stall by a line of the user's own code.
  virtual void report_stall(Duration /*length*/, std::string_view /*sentence*/, bool /*is_users*/) {
  }
  // For a plan that is aimed. Null while the node's places are not counted.
  virtual AimedStall* aimed_stall() { return nullptr; }
  // Null if no fault can begin in a function on this node. It must not change.
  virtual FunctionPort* function_port() { return nullptr; }
  // Null if the run cannot be repeated.
  virtual SpinSites* spin_sites() { return nullptr; }
};

}  // namespace seedbed::guest
