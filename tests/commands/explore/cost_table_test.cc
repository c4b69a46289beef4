#include "sim/explore/costs/cost_table.h"

#include <gtest/gtest.h>

#include <string>

namespace seedbed {
namespace {

// A run for each number: that many messages of the type Put, and one of the type Rare.
ScenarioCosts puts(const std::vector<double>& counts, double rare = 1) {
  const std::string messages(kMessagesCost);
  std::vector<std::map<CostName, double>> runs;
  runs.reserve(counts.size());
  for (const double count : counts) {
    runs.push_back(
        {{{messages, ""}, count + rare}, {{messages, "Put"}, count}, {{messages, "Rare"}, rare}});
  }
  return tabulate(runs);
}

TEST(CostTable, ARiseInEveryRunShowsThroughAWideSpread) {
  const auto changes = changes_between(puts({50, 400, 100, 900}), puts({65, 520, 130, 1170}), 0.1);
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_TRUE(changes[0].has_risen);
  ASSERT_EQ(changes[0].causes.size(), 1u);
  EXPECT_EQ(changes[0].causes[0].name.part, "Put");
}

TEST(CostTable, TheSameRiseOfTheMeanIsChanceIfTheRunsAreOthers) {
  EXPECT_TRUE(changes_between(puts({50, 400, 100, 900}), puts({1170, 65, 520, 130}), 0.1).empty());
}

TEST(CostTable, ATypeOfMessageIsJudgedAloneUnlessItIsNegligible) {
  const ScenarioCosts before = puts({1000, 1000});
  EXPECT_TRUE(changes_between(before, puts({1000, 1000}, 3), 0.1).empty());
  const auto changes = changes_between(before, puts({1000, 1000}, 40), 0.1);
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_EQ(changes[0].name.part, "Rare");
}

TEST(CostTable, ACostThatWasZeroCanRise) {
  const auto idle = [](double bytes) {
    return tabulate({{{{"idle bytes per second", ""}, bytes}}});
  };
  EXPECT_TRUE(changes_between(idle(0), idle(0), 0.1).empty());
  EXPECT_EQ(changes_between(idle(0), idle(5), 0.1).size(), 1u);
}

}  // namespace
}  // namespace seedbed
