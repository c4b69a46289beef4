// The inputs of a scenario's programs, and the way of their results out of a run.
//
//   Scenario watched = scenario;
//   own_inputs(watched).deadline = &deadline;
//   const RunResult result = runner.run(watched, seed);   // result.programs has their results
#pragma once

#include <memory>

#include "sim/os/process/host/program_inputs.h"
#include "sim/run/scenario.h"

namespace seedbed {

struct ProgramResults;

inline const ProgramInputs& inputs_of(const Scenario& scenario) {
  return scenario.inputs ? *scenario.inputs : kDefaultProgramInputs;
}

// Gives `scenario` inputs that no other scenario shares, and returns them to be changed.
inline ProgramInputs& own_inputs(Scenario& scenario) {
  const auto own = std::make_shared<ProgramInputs>(inputs_of(scenario));
  scenario.inputs = own;
  return *own;
}

// In Setup::views: what becomes RunResult::programs.
struct ProgramResultsView {
  std::shared_ptr<ProgramResults> results;
};

}  // namespace seedbed
