// A protocol under many faults at once: a scenario that its tests vary, and what a few seeds of it
// say.
#pragma once

#include <gtest/gtest.h>

#include <array>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "sim/run/run.h"
#include "sim/run/scenario.h"
#include "tests/full_suite.h"

namespace seedbed {

class StormTest : public ::testing::Test {
 protected:
  StormTest(ProtocolSpec protocol, std::string_view scenario)
      : protocols{std::move(protocol)}, text_(scenario) {}

  // Each field is set as `--set` of the command line does it: "workload.keys=3".
  Scenario storm(std::initializer_list<std::string> fields = {}) const {
    Scenario scenario = parse_scenario(text_, "storm", "storm.textproto", protocols);
    for (const std::string& field : fields) set_field(scenario, field);
    return scenario;
  }

  static Scenario with(std::string_view mutant, Scenario scenario) {
    set_mutant(scenario, mutant);
    return scenario;
  }

  // The full suite runs all of the seeds, the default suite a third of them.
  void expect_passes(const Scenario& scenario, uint64_t seeds) {
    if (!is_full_suite()) seeds = (seeds + 2) / 3;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      EXPECT_EQ(result.verdict, Verdict::kPass)
          << to_text(scenario) << "\nseed " << seed << ": " << result.reason;
    }
  }

  // The number of seeds that violate `check`. Counting stops at `enough`.
  uint64_t broken(const Scenario& scenario, std::string_view check, uint64_t seeds,
                  uint64_t enough = 1) {
    uint64_t count = 0;
    for (uint64_t seed = 1; seed <= seeds && count < enough; ++seed) {
      for (const CheckResult& result : runner.run(scenario, seed).checks) {
        const bool is_broken =
            result.status == CheckStatus::kViolation || result.status == CheckStatus::kLiveness;
        if (is_broken && result.name == check) ++count;
      }
    }
    return count;
  }

  // Whether one of the seeds ends as a violation, whatever the check.
  bool is_violated(const Scenario& scenario, uint64_t seeds) {
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      if (runner.run(scenario, seed).verdict == Verdict::kViolation) return true;
    }
    return false;
  }

  const std::array<ProtocolSpec, 1> protocols;
  Runner runner;

 private:
  const std::string_view text_;
};

}  // namespace seedbed
