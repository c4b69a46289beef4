// The hunt of a suite: shares the workers and the time among the tests, and explains the failures.
//
//   hunt_in_suite({runner, options, folder}, arguments, context, records);
#pragma once

#include <filesystem>
#include <vector>

#include "sim/explore/campaign/campaign.h"
#include "tools/cli/exec/arguments.h"
#include "tools/cli/exec/suite/test_record.h"

namespace seedbed {

struct SuitePlan {
  TestRunner runner;
  CampaignOptions options;       // the seeds of each test, and the time and the workers of all
  std::filesystem::path folder;  // for the reproducers
};

// Blocks, and forks. Fills in `records`, and ends early at an interrupt.
void hunt_in_suite(const SuitePlan& plan, const ExecArguments& arguments, const Context& context,
                   std::vector<TestRecord>& records);

}  // namespace seedbed
