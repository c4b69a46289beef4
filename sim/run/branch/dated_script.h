// DatedScript: a script, and when its run has first used each fault, choice and turn. A run without
// some of these lines is the same until the first of them.
//
//   const Time parting = base.shared_until(script_without_one_fault);
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/core/choice.h"
#include "sim/core/time.h"
#include "sim/run/script.pb.h"

namespace seedbed {

// Times count from the start of the run.
struct DatedScript {
  struct Use {
    uint64_t line = 0;  // a hash
    Time time{};
  };

  // `time` may be too early, but not too late.
  void note_fault(uint64_t id, Time time);
  void note_choice(const ChoiceRecord& choice, Time time);
  void note_turn(std::string_view client, uint64_t number, Time time);

  // The run of `variant` is the same before this time. kStart unless Simulation::reduce_to() could
  // take it; kNever if it has all lines that were used.
  Time shared_until(const run::Script& variant) const;
  // A guess at the run that starts like `variant`: it lacks the same choices before its first fault
  // or turn.
  DatedScript starting_like(const run::Script& variant) const;

  run::Script script;
  Duration origin{};
  std::vector<Use> uses = {};
  Time first_fault_or_turn = kNever;
};

// The same for two records that decide the same draw.
uint64_t identity_of(const ChoiceRecord& choice);

}  // namespace seedbed
