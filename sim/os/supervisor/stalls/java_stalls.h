// JavaStalls: stalls in the methods of a JVM, however far they are from a system call.
//
// After a call, a thread may get an ambush: its debug registers watch a few bytecodes and compiled
// instructions until its stretch ends, and it stalls at the first that it reaches. Nothing is
// written to the process. docs/decisions/0032-java-and-python.md says how the sites are drawn.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/java_pins.h"
#include "sim/os/supervisor/stalls/stalls.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

class HotSpot;

class JavaStalls {
 public:
  JavaStalls(Kernel& kernel, Stalls& stalls) : kernel_(kernel), stalls_(stalls) {}

  // Call it before each stretch, with the thread's last call. Ends the thread's ambush, recognises
  // a JVM, and notes whether its program has started a thread.
  void before_stretch(Thread& thread, std::string_view call);
  // True if the host's file at `path` is a native library of a JDK. Stalls there would use up the
  // debt before the program's own code gets any.
  static bool leaves_out(const std::string& path);
  // True if `thread` stalls in ambushes instead of walks.
  bool covers(const Thread& thread) const;
  // May set an ambush for `thread`, which is at `place`.
  void set_ambush(Thread& thread, std::string_view place);
  // Call it last before a stretch. Without an ambush, the registers watch the thread's JavaPins.
  void watch_pins(Thread& thread);

  // True if the debug registers of `thread` are those of an ambush or of pins. They are then listed
  // in its SpinWatch, so that the search for spin loops leaves them alone.
  static bool is_in_ambush(const Thread& thread);
  // A debug register has stopped such a thread. May stall it. Returns a stop that has come first.
  std::optional<Stop> at_trap(Thread& thread);

 private:
  struct Ambush {
    int thread = 0;
    Duration length{};
    uint64_t bits = 0;
    uint64_t one_site_in = 1;
    bool enters_library = false;
    bool has_seen_program = false;  // a method that is not the JDK's
    uint32_t traps = 0;
    std::vector<Address> entries = {};   // of the interpreter, while calls are followed
    std::vector<Watchpoint> sites = {};  // the first ones get the other registers
    std::set<Address> methods = {};      // whose sites have been drawn
  };

  uint64_t draw(uint64_t count);
  void add_sites(const HotSpot& jvm, Address method, Address blob, Address from);
  void follow_calls(const HotSpot& jvm, const Thread& thread);
  void scatter_sites(const HotSpot& jvm, const Thread& thread);
  void set_registers(Thread& thread);
  void watch(Thread& thread, std::vector<Watchpoint> points);

  Kernel& kernel_;
  Stalls& stalls_;
  Ambush ambush_;  // of the current stretch, or an earlier one
  JavaPins pins_{kernel_, stalls_};
  bool watches_pins_ = false;  // in the current stretch
  bool has_registers_ = true;
};

}  // namespace seedbed::guest
