// SpinSites: the loops of a run that wait for another thread, but never repeat their state.
//
// When the supervisor notices such a loop, its counter already depends on real time. So the head of
// the loop becomes a site, and the run is repeated. From the same step on, a debug register stops
// each thread at the site, and a thread that keeps coming back sleeps for a moment. A debug
// register changes no code, so generated code can have sites too.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/os/process/child.h"
#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

struct Kernel;
struct LoopSurvey;
struct Thread;

// Ends an attempt at a run. The next attempt must get the same SpinSites, after rewind().
class SpinDiscovered : public ChildFailure {
 public:
  using ChildFailure::ChildFailure;
};

// What SpinSites keeps for each thread.
struct SpinWatch {
  uint64_t version = 0;
  std::vector<Address> addresses;  // in the debug registers
  std::vector<size_t> sites;       // for each of them
  uint32_t visits = 0;             // in this step
  uint32_t yields = 0;             // since its last call, apart from futex(2)
  bool has_yielded = false;        // in its last step
};

class SpinSites {
 public:
  void rewind();

  // Call it before each step. Sets the debug registers of `thread`.
  void prepare(const Kernel& kernel, Thread& thread);
  // Counts a stop of `thread` at a site. Returns true if the thread is to yield.
  bool visit(const Kernel& kernel, Thread& thread);
  // Makes the head of `loop` a site, and throws SpinDiscovered. Returns if that cannot help.
  void add(const Kernel& kernel, const Thread& thread, const LoopSurvey& loop);
  // True if a loop of this shape has become a site in any run of this process.
  static bool has_seen(const LoopSurvey& loop);

 private:
  struct Site {
    std::string file;  // as the program knows it; for generated code, the name of the process
    uint64_t offset = 0;
    uint64_t first_step = 0;
    bool waits = false;  // LoopSurvey::waits
    uint64_t visits = 0;
  };

  bool is_active(const Site& site) const;
  void set_registers(const Kernel& kernel, Thread& thread) const;

  std::vector<Site> sites_;
  uint64_t steps_ = 0;    // of all nodes
  uint64_t version_ = 0;  // changes with the set of active sites
};

}  // namespace seedbed::guest
