// The explorers. Their budgets are numbers of trials, so no result depends on the machine.
#include "sim/explore/explorers/explorer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "sim/explore/explorers/coverage.h"
#include "sim/explore/explorers/dense_run.h"
#include "sim/explore/explorers/time_shares.h"
#include "sim/run/branch/steering.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/phases.h"
#include "tests/commands/explorers/shipped.h"

namespace seedbed {
namespace {

constexpr std::array kGuidedStrategies{Strategy::kDense, Strategy::kPct,

                                       Strategy::kCrashPoints, Strategy::kMutate};

// The first finding of `check` within that many trials.
std::optional<Reproducer> explore_for(const Scenario& scenario, Strategy strategy,
                                      const std::string& check, uint64_t trials) {
  Runner runner;
  Explorer explorer(runner, scenario, strategy);
  for (uint64_t seed = 1; seed <= trials; ++seed) {
    explorer.plan(seed);
    TrialResult tried = explorer.run();
    if (tried.finding && tried.finding->check == check) return std::move(tried.finding);
  }
  return std::nullopt;
}

void expect_ordinary(const Reproducer& found) {
  EXPECT_FALSE(draws_faults(found.script));
  const Reproducer read = parse_reproducer(to_text(found), "found", shipped_protocols());
  Runner runner;
  const RunResult result = replay(runner, read);
  EXPECT_TRUE(shows(result, read)) << result.reason;
  EXPECT_EQ(result.trace_hash, read.trace_hash);
  EXPECT_EQ(result.stale, std::vector<std::string>{});
}

TEST(Explorers, EachFindsAPlantedBugAsAnOrdinaryReproducer) {
  const Scenario scenario = shipped_scenario("raft/crashes", "raft.b01-commit-old-term");
  for (const Strategy strategy : kGuidedStrategies) {
    SCOPED_TRACE(to_string(strategy));
    const auto found = explore_for(scenario, strategy, "CommitTermRule", 3000);
    ASSERT_TRUE(found.has_value());
    expect_ordinary(*found);
  }
}

TEST(Explorers, FindNothingInCorrectCode) {
  for (const std::string name :
       {"raft/flapping", "raft/ring_partitions", "dynamo/everything", "isolation/hasty"}) {
    const Scenario scenario = shipped_scenario(name);
    Runner runner;
    for (const Strategy strategy : {Strategy::kDense, Strategy::kMutate}) {
      Explorer explorer(runner, scenario, strategy);
      for (uint64_t seed = 1; seed <= 100; ++seed) {
        explorer.plan(seed);
        const TrialResult tried = explorer.run();
        EXPECT_FALSE(tried.finding.has_value()) << name << ": " << tried.result.reason;
      }
    }
  }
}

// Uniform hunts do not show this in 30 core-seconds (results/mutants.md).
TEST(Explorers, ShowAClientThatLosesAWriteWhichTheLeaderHadNotSynced) {
  Scenario scenario = shipped_scenario("raft/crashes", "raft.b14-count-own-unsynced");
  const ProtocolSpec clients_only = judged_by(Evidence::kClients, *scenario.protocol);
  scenario.protocol = &clients_only;
  const auto found = explore_for(scenario, Strategy::kMutate, "Linearizable", 10'000);
  ASSERT_TRUE(found.has_value());
  Runner runner;
  EXPECT_TRUE(shows(replay(runner, *found), *found));
}

TEST(Explorers, EveryWholeTrialIsTheRunOfItsReproducer) {
  const Scenario scenario = shipped_scenario("raft/everything");
  Runner runner;
  size_t compared = 0;
  for (const Strategy strategy : kGuidedStrategies) {
    Explorer explorer(runner, scenario, strategy);
    for (uint64_t seed = 1; seed <= 40; ++seed) {
      const Trial trial = explorer.plan(seed);
      const uint64_t hash = explorer.run().result.trace_hash;
      if (trial.until != kNever) continue;
      Reproducer reproducer = trial.reproducer();
      EXPECT_EQ(replay(runner, reproducer, {.log_choices = true}).trace_hash, hash);
      reproducer.script = runner.script();
      EXPECT_EQ(replay(runner, reproducer).trace_hash, hash) << to_string(strategy) << " " << seed;
      ++compared;
    }
  }
  EXPECT_GT(compared, 50U);
}

TEST(Explorers, UseOnlyTheFaultsAndDurationsOfTheScenario) {
  const Scenario scenario = shipped_scenario("raft/partitions");
  const auto& doses = scenario.data.faults().dose();
  Runner runner;
  Explorer explorer(runner, scenario, Strategy::kMutate);
  size_t of_rules = 0;
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    const Reproducer reproducer = explorer.plan(seed).reproducer();
    explorer.run();
    replay(runner, reproducer, {.log_choices = true});
    for (const run::PlannedFault& fault : runner.script().fault()) {
      const Duration lasts = duration_from_words(fault.lasts()).value_or(Duration::max());
      const auto allows = [&](const run::Dose& dose) {
        const run::Range& range = VALUE_OR_DEFAULT(dose, duration_ms);
        return dose.fault() == fault.fault() && lasts >= range.min() * 1ms &&
               lasts <= range.max() * 1ms;
      };
      EXPECT_TRUE(std::any_of(doses.begin(), doses.end(), allows)) << in_words(fault);
      if (fault.id() > 500'000) ++of_rules;
    }
  }
  EXPECT_GT(of_rules, 40U);
}

TEST(Explorers, DenseBeginsWithAShortRunOnASmallCluster) {
  const Scenario scenario = shipped_scenario("raft/partitions");
  Runner runner;
  int small = 0;
  int shorter = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    Explorer explorer(runner, scenario, Strategy::kDense);
    const Trial& first = explorer.plan(seed);
    ASSERT_EQ(first.strategy, Strategy::kDense);
    small += first.trunk->script.absent().empty() ? 0 : 1;
    shorter += faults_end(first.trunk->scenario.data) < faults_end(scenario.data) ? 1 : 0;
  }
  EXPECT_GT(small, 10);
  EXPECT_GT(shorter, 10);
}

TEST(DenseRuns, RaiseOnlyWhatTheScenarioHasAndProtocolsMustSurvive) {
  const Scenario given = parse_scenario(R"(
    protocol: "raft" workload { kind: "register" }
    network { loss_permille { max: 10 min: 10 } duplicate_permille { max: 100 min: 100 }
              reorder_permille {} }
    disk { sync_error_ppm { max: 50 min: 50 } lose_unsynced_percent: 0 }
    faults { dose { fault: "crash" slots: 2 } dose { fault: "pause" slots: 0 }
             dose { fault: "partial_partition" for_good_percent: 100 } })",
                                        "given", "given", shipped_protocols());
  const run::Scenario dense =
      with_more_lost_writes(with_higher_rates(with_more_slots(given, 3), 4)).data;
  EXPECT_EQ(dense.faults().dose(0).slots(), 6);
  EXPECT_EQ(dense.faults().dose(1).slots(), 0);
  EXPECT_EQ(VALUE_OR_DEFAULT(dense.faults().dose(2), slots), 1);
  EXPECT_EQ(dense.network().loss_permille().max(), 40);
  EXPECT_EQ(dense.network().duplicate_permille().max(), 250);
  EXPECT_EQ(dense.network().reorder_permille().max(), 0);
  EXPECT_EQ(dense.disk().sync_error_ppm().max(), 50);
  EXPECT_EQ(dense.disk().lose_unsynced_percent(), 0);
}

TEST(Explorers, MakeTheSameTrialsFromTheSameSeeds) {
  const Scenario scenario = shipped_scenario("primary_backup/failover");
  const auto hashes = [&] {
    Runner runner;
    Explorer explorer(runner, scenario, Strategy::kMutate);
    std::vector<uint64_t> all;
    for (uint64_t seed = 1; seed <= 60; ++seed) {
      explorer.plan(seed);
      all.push_back(explorer.run().result.trace_hash);
    }
    return all;
  };
  EXPECT_EQ(hashes(), hashes());
}

TEST(Explorers, CrashPointsCrashOneRunAtDifferentSteps) {
  const Scenario scenario = shipped_scenario("raft/crashes");
  Runner runner;
  Explorer explorer(runner, scenario, Strategy::kCrashPoints);
  const std::shared_ptr<const Trunk> trunk = explorer.plan(1).trunk;
  explorer.run();
  std::set<std::string> times;
  for (uint64_t seed = 2; seed <= 31; ++seed) {
    const Trial trial = explorer.plan(seed);
    explorer.run();
    EXPECT_EQ(trial.trunk, trunk);
    replay(runner, trial.reproducer(), {.log_choices = true});
    ASSERT_EQ(runner.script().fault_size(), 1);
    times.insert(runner.script().fault(0).from());
  }
  EXPECT_EQ(times.size(), 30U);
}

class CoverageOfSteps : public testing::Test {
 protected:
  void step(uint64_t id, Duration time) {
    coverage.on_step({.time = kStart + time, .kind = EventKind::kSend, .node = NodeId{1}},
                     {.action = id, .id = id});
  }
  Harvest end_run() { return coverage.end_run(trial, {}); }

  Scenario scenario = shipped_scenario("raft/calm");
  std::shared_ptr<const Trial> trial =
      std::make_shared<const Trial>(Trial{.trunk = make_trunk(resolve(scenario, 1), 1)});
  Coverage coverage{*scenario.protocol};
  TrialDice dice{1};
};

TEST_F(CoverageOfSteps, ANewStepGainsMoreThanACommonOne) {
  double common = 0;
  for (int run = 0; run < 50; ++run) {
    step(1, 1s);
    common = end_run().gain;
  }
  step(1, 1s);
  EXPECT_EQ(end_run().rare_features.size(), 0U);
  step(2, 2s);
  const Harvest rare = end_run();
  EXPECT_GT(rare.gain, 10 * common);
  EXPECT_FALSE(rare.rare_features.empty());
}

TEST_F(CoverageOfSteps, TheClosestNearMissOfAllRunsIsKept) {
  EXPECT_EQ(coverage.choose_closest_moment(dice), nullptr);
  for (const uint64_t distance : {9, 2, 5}) {
    step(1, distance * 100ms);
    coverage.on_near_miss(NodeId{1}, 7, distance);
    end_run();
  }
  const Moment* closest = coverage.choose_closest_moment(dice);
  ASSERT_NE(closest, nullptr);
  EXPECT_EQ(closest->time, kStart + 200ms);
}

TEST(TimeSharesOfAuto, OpenWithUniformSeedsAndThenGiveMutationTwoThirdsOfTheCost) {
  TimeShares shares(*shipped_scenario("raft/calm").protocol);
  for (int i = 0; i < 500; ++i) {
    ASSERT_EQ(shares.next(), Strategy::kUniform);
    shares.account(Strategy::kUniform, 1000);
  }
  int mutations = 0;
  for (int i = 0; i < 900; ++i) {
    const bool mutates = shares.next() == Strategy::kMutate;
    mutations += mutates ? 1 : 0;
    shares.account(shares.next(), mutates ? 250 : 1000);
  }
  EXPECT_NEAR(mutations, 800, 9);
}

}  // namespace
}  // namespace seedbed
