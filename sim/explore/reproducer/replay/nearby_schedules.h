// NearbySchedules: the schedule of a reproducer, fitted to the present scenario, and its variants.
//
//   const NearbySchedules schedules(reproducer, present, /*is_changed=*/true);
//   run_schedule(runner, schedules.recorded());
//   for (uint32_t n = 0; n < 20; ++n) run_schedule(runner, schedules.nearby(n));
//
// An edit of a program renumbers its messages and disk operations, and moves them in time. Half of
// the variants therefore shift the numbers and the times in the script, and keep its operations.
// The others run the whole workload, with the recorded kinds of faults drawn anew. A variant
// depends only on the reproducer, the scenario and its number.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

struct NearbySchedule {
  Scenario scenario;  // resolved
  uint64_t seed = 0;
  run::Script script{};
  // The run has all nodes and operations, and draws faults beside the lasting ones of the script.
  bool is_whole = false;
  // It has no more faults than a run of a hunt, so that the program must make progress in time.
  bool promises_progress = false;
};

// Afterwards runner.script() repeats the run.
RunResult run_schedule(Runner& runner, const NearbySchedule& schedule);

class NearbySchedules {
 public:
  // Unless `is_changed`, `present` is the scenario that the reproducer was recorded from. Throws
  // ConfigError if the script is impossible in it.
  NearbySchedules(const Reproducer& reproducer, const Scenario& present, bool is_changed);

  const NearbySchedule& recorded() const { return recorded_; }
  // The first is a whole run.
  NearbySchedule nearby(uint32_t number) const;
  // Only those that shift the script, and draw no faults.
  NearbySchedule scripted_variant(uint32_t number) const;
  // The recorded faults whose nodes the present scenario does not have, a line each.
  const std::vector<std::string>& dropped_lines() const { return dropped_lines_; }

 private:
  NearbySchedule whole_variant(uint32_t number) const;

  NearbySchedule recorded_;
  Scenario whole_;  // the present scenario, resolved, with only the recorded kinds of faults
  std::vector<std::string> dropped_lines_;
};

}  // namespace seedbed
