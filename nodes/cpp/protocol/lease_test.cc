#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lease.h"
#include "tools/cli/cli.h"

namespace {

// Returns the exit code, and prints the report. The commands in a report call the program `lease`.
int run(const std::vector<std::string>& arguments) {
  return seedbed::run_command(arguments, std::vector{lease_protocol()},
                              {.name = "lease", .command = LEASE_COMMAND, .called = LEASE_COMMAND});
}

TEST(Lease, HasOneHolderUnderCrashes) {
  EXPECT_EQ(run({"hunt", "lease.textproto", "--seeds", "200"}), 0);
}

}  // namespace
