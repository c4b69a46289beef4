// The store in runs.
#include <gtest/gtest.h>

#include <string>

#include "protocols/evidence/spec.h"
#include "sim/run/run.h"
#include "tests/commands/mutants/tables.h"
#include "tests/store_user.h"

namespace seedbed::evidence {
namespace {

class EvidenceRuns : public ::testing::Test {
 protected:
  // True if one of the seeds has a finding of `check` with that status.
  bool shows(const Scenario& scenario, std::string_view check, CheckStatus status) {
    for (uint64_t seed = 1; seed <= 30; ++seed) {
      for (const CheckResult& result : runner.run(scenario, seed).checks) {
        if (result.name == check && result.status == status) return true;
      }
    }
    return false;
  }

  const std::vector<ProtocolSpec> protocols{spec(), store_user_spec()};
  Runner runner;
};

TEST_F(EvidenceRuns, EachWeaknessShowsInItsScenario) {
  EXPECT_TRUE(shows(load_scenario("evidence/superseded", protocols), "Freshness",
                    CheckStatus::kExpectedWeakness));
  EXPECT_TRUE(shows(load_scenario("evidence/broken_clock", protocols), "Freshness",
                    CheckStatus::kAssumptionBroken));
  EXPECT_TRUE(shows(load_scenario("evidence/lying_disk", protocols), "Durability",
                    CheckStatus::kAssumptionBroken));
}

TEST_F(EvidenceRuns, TheWeaknessDoesNotAbsorbEvidenceThatIsOlderThanItClaims) {
  Scenario scenario = load_scenario("evidence/superseded", protocols);
  set_field(scenario, "faults.buggify_permille=1000");
  set_mutant(scenario, "evidence.interval-outside-signature");
  EXPECT_TRUE(shows(scenario, "Freshness", CheckStatus::kViolation));
}

TEST_F(EvidenceRuns, RunsOnAnyServersForTheServersOfAnotherComponent) {
  const Scenario scenario = parse_scenario(R"(
      servers: 5
      component { name: "store" protocol: "evidence" server: [2, 4, 5] }
      component { name: "front" protocol: "user" server: [1, 2, 3] uses: "store" }
      workload { kind: "lookup" operations: 3 }
      faults { end_ms: 6000 dose { fault: "partition" slots: 2 } })",
                                           "composed", "composed.textproto", protocols);
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_TRUE(result.verdict == Verdict::kPass || result.verdict == Verdict::kExpectedWeakness)
        << seed << ": " << result.reason;
  }
}

TEST_F(EvidenceRuns, ATtlThatTheClocksCannotMeetIsRefused) {
  Scenario scenario = load_scenario("evidence/calm", protocols);
  EXPECT_THROW(set_field(scenario, "clocks.uncertainty_us=200000"), ConfigError);
}

}  // namespace
}  // namespace seedbed::evidence
