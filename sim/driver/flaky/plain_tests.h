// Asks the test runner behind a plain command of `exec` which tests that command runs.
//
//   if (const PlainTests tests = tests_of_plain_command(scenario); tests.runs_none()) ...
#pragma once

#include "sim/programs/runners/test_runner.h"
#include "sim/run/scenario.h"

namespace seedbed {

struct PlainTests {
  bool runs_none() const { return results.is_known && results.tests_that_ran().empty(); }

  const runners::TestRunner* runner = nullptr;  // null if none recognises the command
  runners::TestResults results = {};
};

// Blocks for a few runs, so no Runner may be in use. Nothing runs outside of a simulation. A
// scenario that names its runner is left alone, because each of its runs asks that runner.
PlainTests tests_of_plain_command(const Scenario& scenario);

}  // namespace seedbed
