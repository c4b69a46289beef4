// Branches and snapshots: a run from a snapshot is the run that its script describes.
#include "sim/run/branch/brancher.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "sim/core/arena/arena.h"
#include "sim/core/check.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/run/plan/phases.h"
#include "sim/run/simulation.h"
#include "tests/commands/explorers/shipped.h"

namespace seedbed {
namespace {

class Branches : public testing::Test {
 protected:
  void load(const std::string& name, uint64_t seed, const std::string& mutant = "") {
    scenario = shipped_scenario(name, mutant);
    trunk = make_trunk(resolve(scenario, seed), seed);
  }
  // The ordinary run of the trunk's seed, with fresh choices from `from` on.
  std::vector<run::Branch> fresh_from(Time from, uint64_t seed) const {
    return {fresh_branch(trunk->scenario, kStart, trunk->seed),
            fresh_branch(trunk->scenario, from, seed)};
  }
  Reproducer reproducer_of(const std::vector<run::Branch>& branches) const {
    return {
        .scenario = trunk->scenario, .seed = trunk->seed, .script = script_of(*trunk, branches)};
  }
  // With the faults that occurred in place of the draws, and read back from its text.
  Reproducer listed(Reproducer reproducer) {
    const RunResult result = replay(runner, reproducer, {.log_choices = true});
    reproducer.script = runner.script();
    note_result(reproducer, result, "test");
    return parse_reproducer(to_text(reproducer), "listed", shipped_protocols());
  }

  Scenario scenario;
  std::shared_ptr<const Trunk> trunk;
  Runner runner;
  Brancher brancher{runner};
};

class BranchesOfEverySystem : public Branches, public testing::WithParamInterface<std::string> {};

TEST_P(BranchesOfEverySystem, HaveTheHashOfTheirReplay) {
  load(GetParam(), 3);
  const Time middle = kStart + faults_end(trunk->scenario.data) / 2;
  const uint64_t other = brancher.run(trunk, fresh_from(middle, 100)).trace_hash;
  const std::vector<run::Branch> branches = fresh_from(middle, 101);
  const uint64_t branched = brancher.run(trunk, branches).trace_hash;
  EXPECT_EQ(brancher.statistics().restored, RunArena::enabled() ? 1U : 0U);
  EXPECT_NE(branched, other);
  const RunResult replayed = replay(runner, listed(reproducer_of(branches)));
  EXPECT_EQ(replayed.trace_hash, branched);
  EXPECT_EQ(replayed.stale, std::vector<std::string>{});
}

std::vector<std::string> scenarios_of_everything() {
  std::vector<std::string> names;
  for (const ProtocolSpec& protocol : shipped_protocols()) {
    const std::string name = protocol.name + "/everything";
    const std::ifstream file(std::string(repository()) + "/scenarios/" + name + ".textproto");
    if (file.is_open() && !protocol.runs_commands) names.push_back(name);
  }
  return names;
}

INSTANTIATE_TEST_SUITE_P(All, BranchesOfEverySystem, testing::ValuesIn(scenarios_of_everything()),
                         [](const auto& tested) {
                           return tested.param.substr(0, tested.param.find('/'));
                         });

TEST_F(Branches, AFreshBranchAtTheStartWithTheSeedOfTheRunChangesNothing) {
  load("raft/everything", 5);
  EXPECT_EQ(brancher.run(trunk, {fresh_branch(trunk->scenario, kStart, 5)}).trace_hash,
            runner.run(scenario, 5).trace_hash);
}

TEST_F(Branches, ShareAllEventsBeforeTheirTimeAndDifferAfterIt) {
  load("raft/crashes", 1);
  const auto hash_until = [&](uint64_t seed, Time until) {
    return brancher.run(trunk, fresh_from(kStart + 5s, seed), {.until = until}).trace_hash;
  };
  EXPECT_EQ(hash_until(1, kStart + 5s), hash_until(2, kStart + 5s));
  EXPECT_NE(hash_until(1, kStart + 5200ms), hash_until(2, kStart + 5200ms));
}

TEST_F(Branches, ASnapshotSurvivesOtherRunsAndTheLossOfOtherSnapshots) {
  load("raft/crashes", 2);
  Brancher small(runner, size_t{16} << 20);
  const uint64_t first = small.run(trunk, fresh_from(kStart + 1s, 7)).trace_hash;
  runner.run(shipped_scenario("calvin/crashes"), 1, {.salt = 9, .alternate = true});
  EXPECT_EQ(small.run(trunk, fresh_from(kStart + 1s, 7)).trace_hash, first);
  for (int i = 1; i <= 60; ++i) {
    const Time from = kStart + 1s + i * 100ms;
    small.run(trunk, fresh_from(from, 7), {.until = from});
  }
  const uint64_t restored = small.statistics().restored;
  EXPECT_EQ(small.run(trunk, fresh_from(kStart + 1s, 7)).trace_hash, first);
  EXPECT_EQ(small.statistics().restored, restored) << "the oldest snapshot should have gone";
}

TEST_F(Branches, PrioritiesChangeTheScheduleAndAreReplayed) {
  load("raft/calm", 1);
  std::vector<uint64_t> hashes;
  for (const auto priorities : {run::Branch::NONE, run::Branch::PCT, run::Branch::POS}) {
    std::vector<run::Branch> branches{fresh_branch(trunk->scenario, kStart, 1)};
    branches[0].set_priorities(priorities);
    const RunResult result = brancher.run(trunk, branches);
    EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
    EXPECT_EQ(std::count(hashes.begin(), hashes.end(), result.trace_hash), 0);
    EXPECT_EQ(replay(runner, listed(reproducer_of(branches))).trace_hash, result.trace_hash);
    hashes.push_back(result.trace_hash);
  }
}

TEST_F(Branches, AFocusRaisesOnlyARateThatTheScenarioHas) {
  const auto losses = [&](const std::string& permille) {
    scenario = shipped_scenario("raft/calm");
    set_field(scenario, "network.loss_permille=" + permille);
    trunk = make_trunk(resolve(scenario, 1), 1);
    run::Branch branch = fresh_branch(trunk->scenario, kStart, 1);
    run::Focus& focus = *branch.mutable_draws()->add_focus();
    focus.set_site("network.loss");
    focus.set_scopes_percent(100);
    focus.set_odds_permille(200);
    return listed(reproducer_of({branch})).script.choice_size();
  };
  EXPECT_EQ(losses("0"), 0);
  EXPECT_GT(losses("1"), 100);
}

TEST_F(Branches, TheShrinkerRemovesABranchThatDoesNotMatter) {
  load("raft/crashes", 1, "raft.b10-vote-before-sync");
  const Reproducer found = listed(reproducer_of(fresh_from(kStart + 10s, 4)));
  ASSERT_EQ(found.verdict, "violation");
  ASSERT_EQ(found.script.branch_size(), 2);
  const Shrunk shrunk = shrink(runner, found, {.budget = std::chrono::hours(1), .events = 200'000});
  EXPECT_EQ(shrunk.best.script.branch_size(), 0);
}

TEST_F(Branches, AReproducerWithABadBranchIsRefused) {
  load("raft/calm", 1);
  const auto error_of = [&](const std::string& lines) {
    std::string text = to_text(reproducer_of({}));
    text.insert(text.find("script {\n") + 9, lines);
    try {
      parse_reproducer(text, "edited", shipped_protocols());
    } catch (const ConfigError& error) {
      return std::string(error.what());
    }
    return std::string("no error");
  };
  EXPECT_EQ(error_of("branch { from: 'soon' }"),
            "edited: branch: 'soon' is not a time, as in 4.2s, 800ms or 1500us");
  EXPECT_EQ(error_of("branch { from: '2s' } branch { from: '1s' }"),
            "edited: branch: 1s is earlier than the branch before it");
  const std::string bad_rule = "branch { from: '1s' draws { rule { dose { fault: 'crush' } } } }";
  EXPECT_NE(error_of(bad_rule).find("crush"), std::string::npos) << error_of(bad_rule);
}

TEST_F(Branches, ARunFromASnapshotSkipsTheEventsBeforeIt) {
  if (!RunArena::enabled()) GTEST_SKIP() << "this build has no arena";
  load("raft/crashes", 1);
  ASSERT_EQ(make_setup(trunk->scenario).servers.size(), 5U);
  brancher.run(trunk, fresh_from(kStart + 10s, 1), {.until = kStart + 10s});
  for (int i = 1; i <= 200; ++i) {
    // Each run restores the world, saves it a nanosecond later, and judges it.
    const Time from = kStart + 10s + Duration(i);
    const uint64_t skipped_before = brancher.statistics().events_skipped;
    const RunResult result = brancher.run(trunk, fresh_from(from, 1), {.until = from});
    const uint64_t skipped = brancher.statistics().events_skipped - skipped_before;
    ASSERT_LT(result.events - skipped, result.events / 20);
  }
  EXPECT_EQ(brancher.statistics().restored, 200U);
  EXPECT_EQ(brancher.statistics().saved, 201U);
}

}  // namespace
}  // namespace seedbed
