// Scenarios that draw their configuration for each seed.
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "sim/run/run.h"
#include "tests/engine/run/tunable_store.h"

namespace seedbed {
namespace {

constexpr uint64_t kSeeds = 400;

// How many seeds drew each "path=value".
std::map<std::string, uint64_t> drawn_by(const Scenario& scenario) {
  std::map<std::string, uint64_t> counts;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Scenario resolved = resolve(scenario, seed);
    for (const std::string& text : resolved.data.drawn()) ++counts[text];
  }
  return counts;
}

TEST(Draw, AnOptionIsDrawnFromItsDeclaredRangeAndOftenAtItsMinimum) {
  const Scenario scenario = tunable_scenario("draw { field: 'options.batch' }");
  std::multiset<int> values;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    values.insert(store_options(resolve(scenario, seed)).batch());
  }
  EXPECT_GT(values.count(0), kSeeds / 16);
  EXPECT_GT(*values.rbegin(), 90);
  EXPECT_LE(*values.rbegin(), 100);
  EXPECT_EQ(store_options(scenario).batch(), 8);
}

TEST(Draw, BoolsEnumsAndWorkloadsNeedNoValues) {
  const auto counts =
      drawn_by(tunable_scenario("draw { field: 'options.sync' } draw { field: 'options.mode' } "
                                "draw { field: 'workload.kind' }"));
  EXPECT_EQ(counts.size(), 6u);
  EXPECT_GT(counts.at("workload.kind=lookup"), kSeeds / 3);
}

TEST(Draw, VariantsFollowTheirWeightsAndPercent) {
  auto counts = drawn_by(
      tunable_scenario("draw { percent: 50 variant { weight: 3 set: 'servers=5' } "
                       "variant { set: 'servers=7' draw { field: 'clients' value: '2' } } }"));
  EXPECT_NEAR(counts["servers=5"], 150, 35);
  EXPECT_NEAR(counts["servers=7"], 50, 25);
  EXPECT_EQ(counts["clients=2"], counts["servers=7"]);
}

TEST(Draw, AnInvalidCombinationIsDrawnAgain) {
  const Scenario scenario = tunable_scenario(
      "draw { field: 'servers' min: 1 max: 9 } draw { field: 'options.replicas' }");
  std::set<int> replicas;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Scenario resolved = resolve(scenario, seed);
    ASSERT_EQ(resolved.data.drawn_size(), 2);
    EXPECT_EQ(resolved.data.servers() % store_options(resolved).replicas(), 0);
    replicas.insert(store_options(resolved).replicas());
  }
  EXPECT_GE(replicas.size(), 5u);
}

TEST(Draw, AFieldThatTheUserSetsIsNotDrawn) {
  Scenario scenario = tunable_scenario(
      "draw { field: 'options.batch' } "
      "draw { variant { set: 'servers=4' set: 'clients=1' } variant { set: 'servers=6' } }");
  set_field(scenario, "options.batch=77");
  set_field(scenario, "servers=4");
  const std::map<std::string, uint64_t> expected{{"clients=1", kSeeds}, {"servers=4", kSeeds}};
  EXPECT_EQ(drawn_by(scenario), expected);
  set_field(scenario, "servers=5");
  EXPECT_TRUE(drawn_by(scenario).empty());
}

TEST(Draw, AStoredConfigurationIsReportedAndNotDrawnAgain) {
  const Scenario scenario = tunable_scenario(
      "faults { end_ms: 1000 } draw { field: 'clients' min: 1 max: 9 } "
      "draw { field: 'options.sync' }");
  Runner runner;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const Scenario stored = parse_tunable(to_text(resolve(scenario, seed)));
    EXPECT_EQ(to_text(resolve(stored, seed + 1)), to_text(stored));
    const RunResult first = runner.run(scenario, seed);
    const RunResult again = runner.run(stored, seed);
    EXPECT_EQ(first.drawn.size(), 2u);
    EXPECT_EQ(again.drawn, first.drawn);
    EXPECT_EQ(again.trace_hash, first.trace_hash);
  }
}

TEST(Draw, MistakesAreReportedWhenTheScenarioIsLoaded) {
  const std::map<std::string, std::string> expected{
      {"draw { field: 'options.bach' }", "did you mean 'batch'?"},
      {"draw { field: 'options.batch' max: 101 }", "options.batch = 101 is outside 0..100"},
      {"draw { field: 'servers' max: 5 }", "servers has no declared range"},
      {"draw { field: 'servers' min: 5 max: 4 }", "min 5 is above max 4"},
      {"draw { field: 'servers' min: 1 value: '2' }", "both values and a range"},
      {"draw { }", "either a field or variants"},
      {"draw { variant { set: 'servers' } }", "expected PATH=VALUE"},
      {"draw { variant { weight: 0 } }", "at least 1"},
      {"draw { variant { draw { field: 'workload.kind' value: 'bank' } } }", "'bank'"},
      {"draw { field: 'options.replicas' value: '2' }", "replicas must divide servers"}};
  for (const auto& [text, part] : expected) {
    const std::string complaint = complaint_about_scenario(text);
    EXPECT_TRUE(complaint.starts_with("s:2:1: ")) << complaint;
    EXPECT_NE(complaint.find(part), std::string::npos) << text << ": " << complaint;
  }
}

}  // namespace
}  // namespace seedbed
