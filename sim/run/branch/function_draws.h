// The faults in functions that a branch draws (FunctionDraws in script.proto).
//
//   injector.offer(candidates_of(branch.draws(), topology, time_of(branch)));
#pragma once

#include "sim/fault/injector.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"

namespace seedbed {

// `draws` have been validated. The first candidate waits at `from`.
FunctionCandidates candidates_of(const run::FaultDraws& draws, const Topology& topology, Time from);

// These throw ConfigError. The doses of `draws` are valid, if they have any.
void validate_function_draws(const run::FunctionDraws& draws);
void validate_function_lines(const run::Script& script, const Scenario& scenario);

bool has_function_lines(const run::Script& script);

}  // namespace seedbed
