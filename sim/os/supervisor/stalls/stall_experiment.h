// StallExperiment: lists the places at which the threads of a run could have stalled, and can add
// a stall at one of them. It serves one run of a single node.
//
//   StallExperiment experiment({.place = 412, .length = 5ms});
//   own_inputs(reproducer.scenario).stall_experiment = &experiment;
//   replay(runner, reproducer);
//
// A place is a visit of a point of the run's plan, or the moment at which a thread resumes. Places
// are numbered in the order of the run, so a number holds until the first difference of two runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/stalls/stall_plan.h"

namespace seedbed::guest {

struct Kernel;
struct Thread;

class StallExperiment {
 public:
  // A pin (java_pins.h) counts this many visits. HotSpot compiles a method after about 200 calls.
  static constexpr uint64_t kMaxVisitsOfPin = 256;
  // Each pin of a thread takes one of its debug registers.
  static constexpr size_t kMaxPins = 4;

  // A point, as in ChosenStall, and the number of a visit there.
  using Visit = std::pair<std::string, uint64_t>;
  struct AddedStall {
    size_t place = 0;
    Duration length{};  // zero: none
  };
  struct Place {
    int thread = 0;
    Duration time{};
  };
  // A stall that the run has chosen itself.
  struct ChosenStall {
    std::string point;  // the end of its choice's scope
    uint64_t visit = 0;
    size_t place = 0;
    // When it ended, another thread had waited this long for the lock of the interpreter, and had
    // asked for it. Zero if none had.
    Duration switch_interval{};
  };

  // A thread that has stalled, in terms of the user's code. What is not known is empty.
  struct LateThread {
    std::string lineage;
    std::string runs;   // its first frame of the user's code, from its first stall on
    std::string sleep;  // where another thread's sleep ended during one of its stalls
  };

  // With `has_more_places`, the run also has the places that its plan has left out by chance, and
  // all those of the kind `sync`. Its hot sites then rest earlier, which may rename its stalls.
  explicit StallExperiment(const AddedStall& added, bool has_more_places = false)
      : added_(added), has_more_places_(has_more_places) {}

  const std::vector<Place>& places() const { return places_; }
  const std::vector<ChosenStall>& stalls() const { return stalls_; }
  // Makes the run fill late_threads(). That reads call stacks, which is slow.
  void describe_late_threads() { describes_ = true; }
  const std::map<int, LateThread>& late_threads() const { return late_threads_; }
  // Makes the run fill pins(), which also works with several nodes. That is slow too.
  void list_pins() { lists_pins_ = true; }
  // For each choice that has really held a thread, the points to which it could be pinned.
  const std::map<Visit, std::vector<std::string>>& pins() const { return pins_; }

  // --- For the supervisor. They do nothing in a run without an experiment. ---

  static StallPlan plan_instead_of(StallPlan drawn);
  // Returns true if `thread`, which is about to resume, is held instead.
  static bool holds(const Kernel& kernel, Thread& thread);
  // The length of the current thread's stall at a visit for which the run has `chosen` one.
  static Duration length_at(const Kernel& kernel, const std::string& point, uint64_t visit,
                            Duration chosen);
  // The stall that was chosen last holds `thread` now.
  static void note_stall(const Thread& thread);

 private:
  Duration arrive(const Kernel& kernel, const Thread& thread);
  void note_end_of_sleep(const Kernel& kernel, const Thread& thread);

  AddedStall added_;
  bool has_more_places_;
  std::vector<Place> places_;
  std::vector<ChosenStall> stalls_;
  std::vector<size_t> unfinished_;  // positions in `stalls_`
  uint64_t calls_ = 0;              // of the node, at the last place
  bool describes_ = false;
  std::map<int, LateThread> late_threads_;
  bool lists_pins_ = false;
  Visit last_chosen_;
  std::map<Visit, std::vector<std::string>> pins_;
};

}  // namespace seedbed::guest
