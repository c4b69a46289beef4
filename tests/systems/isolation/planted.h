// Runs of the store with a planted bug, judged by what their clients saw.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/run/run.h"

namespace seedbed::isolation {

struct PlantedRun {
  std::string_view mutant;  // none if it is empty
  std::string_view scenario;
  uint64_t seed = 0;
};

struct PlantedResult {
  CheckResult check;              // StrictSerializable
  IsolationVerdict transactions;  // of the same history, by all levels
};

// Loads the scenario from the repository.
PlantedResult run_planted(const PlantedRun& run);

}  // namespace seedbed::isolation
