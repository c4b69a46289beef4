// The hunt of a suite: shares the workers and the time among the tests, and explains the failures.
//
//   hunt_in_suite(plan, context, records);
#pragma once

#include <filesystem>
#include <vector>

#include "sim/driver/flaky/search.h"
#include "sim/driver/flaky/suite/test_record.h"
#include "sim/explore/campaign/campaign.h"

namespace seedbed {

struct SuitePlan {
  std::string runner;             // that has recognised the command
  runners::CommandWords command;  // of the whole suite, in the working directory
  FailureSearchOptions search;   // with the seeds of each test, and the time and the workers of all
  bool has_seed_limit = true;    // the user has named the seeds, so a flaky test gets them all
  bool runs_together = true;     // otherwise each test runs only alone
  bool shuffles = false;         // the tests run together in other orders too
  std::filesystem::path folder;  // for the reproducers
  std::filesystem::path folder_of_binaries;
  bool has_built_files = false;  // there, which `scenario` names
  Scenario scenario;             // of `exec`, with the user's settings
};

// Blocks, and forks. Fills in `records`, and ends early at an interrupt.
BatchSummary hunt_in_suite(const SuitePlan& plan, const DriverContext& context,
                           std::vector<TestRecord>& records);

}  // namespace seedbed
