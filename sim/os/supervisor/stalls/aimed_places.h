// AimedPlaces: finds the places that an AimedStall numbers. A search tries each of them, so they
// are few: the lines of the user's code in Python and Go, its calls in Java, the `sync` sites of
// other native code, and system calls. Each counts only at its first visits.
//
//   if (plan.is_aimed) places.at_call(thread, "fcntl");   // may set Thread::held_until
//
// docs/decisions/0028-stalls.md gives the reasons, and says how a thread gives up Python's GIL.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "sim/os/supervisor/frames/line_follower.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/interpreters.h"
#include "sim/os/supervisor/stalls/stalls.h"

namespace seedbed::guest {

class AimedPlaces {
 public:
  AimedPlaces(Kernel& kernel, Stalls& stalls) : kernel_(kernel), stalls_(stalls) {}

  // Call it before each stretch, while the thread's debug registers watch nothing for stalls.
  void before_stretch(Thread& thread);
  // True if the process of `thread` needs breakpoints now.
  bool wants_sites(const Thread& thread);
  // Gives the module of a Go program the sites in the user's code. False for any other module.
  static bool select_users_sites(Breakpoints::Module& module);

  // Each of these may stall the thread.
  void at_call(Thread& thread, std::string_view call);
  void at_site(Thread& thread, const Breakpoints::Hit& hit);
  void at_trap(Thread& thread);  // of a debug register

  // Reads the tables and symbols that the places in the process of `thread` will need.
  void fill_caches(const Thread& thread) const;

 private:
  struct Program {
    std::unique_ptr<LineFollower> follower;  // may be null
    bool is_interpreter = false;
    bool is_python = false;
    bool has_sites = false;
  };

  // What is known since the present AimedStall has begun.
  struct Round {
    uint64_t number = 0;
    std::map<std::pair<int, std::string>, Program> programs = {};  // by process and executable
    std::map<uint64_t, uint32_t> visits = {};                      // by the hash of the place
    std::map<int, uint64_t> last_line = {};                        // by thread
    std::map<Address, uint64_t> line_of_frame = {};
    uint32_t traps = 0;
    int thread_with_gil = 0;  // it has stalled in Python, and stalls again once it has let go
    bool has_dropped_gil = false;
  };

  bool is_counting();
  Program& program_of(const Thread& thread);
  // True if this visit is the place of the stall.
  bool is_target(uint64_t place, uint32_t max_visits);

  Kernel& kernel_;
  Stalls& stalls_;
  Round round_;
  StallRegisters registers_{kernel_};
};

}  // namespace seedbed::guest
