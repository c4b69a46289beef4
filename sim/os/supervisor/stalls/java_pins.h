// JavaPins: stalls in Java whose lines in a script name a bytecode, and the thread's visit there.
//
//   scope: "n1.1 thread 1.1.9 in Java at Shop.sell(I)V+12" ordinal: 1
//
// Other stalls in Java are named by a count of system calls. The JVM's own locks make most of those
// calls, so the count changes when an earlier stall is left out. A pinned stall stays where it is.
// No run draws one: the shrinker puts them in the place of others.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/stalls.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

class HotSpot;

// The points to which a stall of `thread`, where it is now, could be pinned; the closest first.
// Only interpreted methods have any.
std::vector<std::string> points_for_pin(const Thread& thread);

class JavaPins {
 public:
  JavaPins(Kernel& kernel, Stalls& stalls) : kernel_(kernel), stalls_(stalls) {}

  // What the debug registers of `thread`, which is in a JVM, must watch. Ask again after each trap.
  std::vector<Watchpoint> watchpoints_for(const Thread& thread);
  // One of those has stopped the thread. May stall it. Returns a stop that has come first.
  std::optional<Stop> at_trap(Thread& thread);

 private:
  struct Pin {
    std::string thread;  // its lineage
    std::string place;
    std::string class_name;
    std::string method;  // with its signature
    uint64_t index = 0;  // in the method's bytecodes
    uint64_t visits = 0;
    Address type = 0;  // these two are 0 until the class is loaded
    Address bytecode = 0;
    std::map<Address, Address> newest_classes = {};  // by loader, at the last search for `type`
  };

  void read_script();
  static void find_class(const HotSpot& jvm, Pin& pin);
  static Address address_to_watch(const HotSpot& jvm, Address loader, Pin& pin);
  Pin* pin_at_bytecode_of(const Thread& thread);

  Kernel& kernel_;
  Stalls& stalls_;
  bool has_read_script_ = false;
  std::vector<Pin> pins_;
};

}  // namespace seedbed::guest
