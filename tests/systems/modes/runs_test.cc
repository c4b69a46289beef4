// The service in runs, and the figures of results/modes.md.
#include <gtest/gtest.h>

#include <array>
#include <initializer_list>
#include <string>

#include "protocols/modes/spec.h"
#include "sim/explore/measure.h"
#include "sim/run/run.h"
#include "tests/commands/mutants/tables.h"
#include "tests/store_user.h"

namespace seedbed::modes {
namespace {

class ModesRuns : public ::testing::Test {
 protected:
  Scenario load(const std::string& name, std::initializer_list<std::string> fields = {}) const {
    Scenario scenario = load_scenario(name, protocols);
    for (const std::string& field : fields) set_field(scenario, field);
    return scenario;
  }
  static Duration quantile(const Measures& measures, const std::string& span, uint64_t percent) {
    return percentile(measures.spans.at(span).lengths, percent).value();
  }
  static uint64_t runs_with(const Measures& measures, Verdict verdict) {
    return measures.verdicts.at(static_cast<size_t>(verdict));
  }

  const std::vector<ProtocolSpec> protocols{spec(), store_user_spec()};
  Runner runner;
};

TEST_F(ModesRuns, EachModeServesItsOperationsWithinTheLatencyOfTheMatrix) {
  const Measures measures = measure(load("modes/latency"), {.count = 20});
  EXPECT_EQ(runs_with(measures, Verdict::kPass), 20U);
  for (const char* span : {"target_read", "target_write", "target_transaction", "target_query"}) {
    EXPECT_LT(quantile(measures, span, 50), 3ms) << span;
    EXPECT_LT(quantile(measures, span, 98), 10ms) << span;
  }
  for (const char* span : {"degraded_read", "degraded_write"}) {
    EXPECT_LT(quantile(measures, span, 99), 100ms) << span;
  }
  EXPECT_LT(quantile(measures, "floor_read", 50), 1ms);
  EXPECT_LT(quantile(measures, "recovery_read", 50), 1ms);
  EXPECT_EQ(measures.spans.size(), 8U) << "a mode served an operation that the matrix forbids";
}

TEST_F(ModesRuns, ARetryStormOutlivesItsCauseUnlessClientsHaveABudget) {
  const Measures storm = measure(load("modes/retry_storm"), {.count = 20});
  EXPECT_GE(runs_with(storm, Verdict::kExpectedWeakness), 15U);
  EXPECT_GT(quantile(storm, "overload", 50), 25s);
  const Measures budget = measure(load("modes/retry_budget"), {.count = 20});
  EXPECT_EQ(runs_with(budget, Verdict::kPass), 20U);
  EXPECT_LT(quantile(budget, "overload", 100), 5s);
}

TEST_F(ModesRuns, TheLoadOfTheStormIsHarmlessWithoutThePause) {
  const Measures calm =
      measure(load("modes/retry_storm", {"faults.dose[pause].slots=0"}), {.count = 10});
  EXPECT_EQ(runs_with(calm, Verdict::kPass), 10U);
}

TEST_F(ModesRuns, TheWeaknessDoesNotAbsorbABudgetThatFails) {
  Scenario scenario = load("modes/retry_budget");
  set_mutant(scenario, "modes.refills-budget");
  const Measures measures = measure(scenario, {.count = 5});
  EXPECT_GT(runs_with(measures, Verdict::kLiveness), 0U);
  EXPECT_EQ(runs_with(measures, Verdict::kExpectedWeakness), 0U);
}

TEST_F(ModesRuns, ReportedDecisionsShowABudgetThatFailsBeforeAStormDoes) {
  Scenario scenario = load("modes/retry_budget", {"options.report_decisions=true"});
  EXPECT_EQ(runs_with(measure(scenario, {.count = 5}), Verdict::kPass), 5U);
  set_mutant(scenario, "modes.refills-budget");
  EXPECT_GT(runs_with(measure(scenario, {.count = 5}), Verdict::kViolation), 0U);
}

TEST_F(ModesRuns, RunsOnAnyServersForTheServersOfAnotherComponent) {
  const Scenario scenario = parse_scenario(R"(
      servers: 5
      component { name: "store" protocol: "modes" server: [2, 4, 5] workload { kind: "register" } }
      component { name: "front" protocol: "user" server: [1, 2, 3] uses: "store" }
      workload { kind: "lookup" operations: 3 }
      faults { end_ms: 5000 dose { fault: "partition" slots: 2 } })",
                                           "composed", "composed.textproto", protocols);
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_EQ(result.verdict, Verdict::kPass) << seed << ": " << result.reason;
  }
}

TEST_F(ModesRuns, TimeoutsThatOneLostProbeWouldExceedAreRefused) {
  EXPECT_THROW(load("modes/calm", {"options.contact_timeout_ms=299"}), ConfigError);
  EXPECT_THROW(load("modes/calm", {"options.max_staleness_ms=299"}), ConfigError);
}

}  // namespace
}  // namespace seedbed::modes
