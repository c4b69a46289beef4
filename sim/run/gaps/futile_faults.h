// Futile faults: those that a scenario with programs configures, and that cannot fire or cannot
// have an effect. Each is a gap of the kind no_fault, whose subject is the fault.
//
//   for (const Gap& gap : futile_faults(scenario)) warn(gap);   // before the first run
//   add_futile_faults(scenario, evidence, gaps);                // after the last one
#pragma once

#include <string>
#include <vector>

#include "sim/run/gaps/gaps.h"
#include "sim/run/scenario.h"

namespace seedbed {

// The gaps that follow from the scenario alone, and that it does not declare: one at most for each
// kind of fault. `scenario` is not resolved. A fault that can strike in any of the configurations
// that it draws is not futile.
std::vector<Gap> futile_faults(const Scenario& scenario);

// Adds those gaps, and those of commands that never succeeded (fault_commands.h). They replace the
// `gaps` that only say that these faults, or all faults, did not fire.
void add_futile_faults(const Scenario& scenario, const GapEvidence& evidence,
                       std::vector<Gap>& gaps);

// The same for the gaps and warnings of a run of `scenario`, unless it failed or was cut short.
void warn_of_futile_faults(RunResult& result, const Scenario& scenario);

// Declares the gaps of the futile faults among `defaults`, which the user did not ask for, unless
// no other fault is left. As a part of the scenario, that also holds for stores and for `merge`.
void excuse_default_faults(Scenario& scenario, const std::vector<std::string>& defaults);

}  // namespace seedbed
