#include "sim/explore/reproducer/shrink.h"

#include <gtest/gtest.h>

#include <thread>

#include "tests/commands/regressions/repository.h"

namespace seedbed {
namespace {

Reproducer flapping_b05(Runner& runner) {
  return record(runner, load("raft/flapping", "raft.b05-commit-unverified"), 2, "test");
}

TEST(Shrink, KeepsLittleButTheBrokenPromiseAndNamesTheLineWithoutWhichTheRunPasses) {
  Runner runner;
  const Reproducer original = flapping_b05(runner);
  ASSERT_EQ(original.check, "CommitQuorumDurable");
  ASSERT_GT(size_of(original).faults, 100u);
  const Shrunk shrunk = shrink(runner, original, {.budget = std::chrono::hours(1)});
  ASSERT_EQ(shrunk.failure, "");
  EXPECT_TRUE(shrunk.complete);
  EXPECT_LE(size_of(shrunk.best).faults, 5u);
  EXPECT_LE(size_of(shrunk.best).servers, 4u);
  const RunResult again = replay(runner, shrunk.best);
  EXPECT_EQ(again.trace_hash, shrunk.best.trace_hash);
  EXPECT_EQ(again.reason_check, "CommitQuorumDurable");
  EXPECT_TRUE(again.stale.empty());

  ASSERT_NE(shrunk.best.passes_without, "");
  Reproducer variant = shrunk.best;
  ASSERT_EQ(variant.script.fault_size() + variant.script.choice_size(), 1);
  variant.script.clear_fault();
  variant.script.clear_choice();
  EXPECT_NE(replay(runner, variant).verdict, Verdict::kViolation);
}

// Real time is the subject. A slow machine only adds elapsed time, which widens both margins.
TEST(Shrink, WaitingUsesUpElapsedTimeButNoProcessorTime) {
  constexpr std::chrono::milliseconds kWait{400};
  Runner runner;
  const Reproducer original = flapping_b05(runner);
  for (const bool counts_processor_time : {false, true}) {
    bool has_waited = false;
    const auto wait = [&](const Reproducer& /*best*/) {
      std::this_thread::sleep_for(kWait);
      has_waited = true;
    };
    const auto begin = std::chrono::steady_clock::now();
    const Shrunk shrunk = shrink(runner, original,
                                 {.budget = std::chrono::hours(1),
                                  .better = wait,
                                  .interrupted = [&] { return has_waited; },
                                  .counts_processor_time = counts_processor_time});
    if (counts_processor_time) {
      EXPECT_GT(shrunk.spent, Duration::zero());
      EXPECT_LT(shrunk.spent + kWait / 2, std::chrono::steady_clock::now() - begin);
    } else {
      EXPECT_GE(shrunk.spent, kWait);
    }
  }
}

TEST(Shrink, CanBeInterruptedWithTheBestSoFar) {
  Runner runner;
  const Reproducer original = flapping_b05(runner);
  int better = 0;
  Reproducer last;
  const Shrunk shrunk = shrink(runner, original,
                               {.budget = std::chrono::hours(1),
                                .better =
                                    [&](const Reproducer& best) {
                                      ++better;
                                      last = best;
                                    },
                                .interrupted = [&] { return better >= 3; }});
  EXPECT_FALSE(shrunk.complete);
  EXPECT_EQ(to_text(shrunk.best), to_text(last));
  EXPECT_EQ(replay(runner, last).reason_check, "CommitQuorumDurable");
}

TEST(Shrink, RefusesWhatDoesNotShowWhatItSays) {
  Runner runner;
  Reproducer healthy = flapping_b05(runner);
  healthy.scenario.mutant.clear();
  EXPECT_NE(
      shrink(runner, healthy, {.budget = std::chrono::hours(1)}).failure.find("does not show"),
      std::string::npos);
}

}  // namespace
}  // namespace seedbed
