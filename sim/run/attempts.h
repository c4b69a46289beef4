// Attempts: lets a run of programs start over, with something that it has learnt. The next attempt
// must be the same up to that point, so watchers see one run.
//
//   for (Attempts attempts(watchers); attempts.next();) {
//     Simulation simulation(scenario, seed, stacks, attempts.watchers(), script, false);
//     attempts.attach(simulation);
//     ...
//   }
#pragma once

#include <any>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "sim/core/event.h"

namespace seedbed {

class Simulation;

// The nodes of a run find it in Setup::views.
struct Attempt {
  std::any knowledge;            // passes on to the next attempt
  uint64_t repeated_events = 0;  // that earlier attempts have shown
  // A node sets it to the number of events so far, and then stops the run.
  std::optional<uint64_t> abandoned_after;

  bool shows(uint64_t event) const { return event > repeated_events && !abandoned_after; }
};

class Attempts {
 public:
  explicit Attempts(const std::vector<EventSink*>& watchers = {});

  // True at first, and after an attempt that was abandoned.
  bool next();
  std::vector<EventSink*> watchers() const;
  // Call it before the simulation starts.
  void attach(Simulation& simulation);

 private:
  std::shared_ptr<Attempt> attempt_;
  std::vector<std::unique_ptr<EventSink>> filters_;
};

}  // namespace seedbed
