// The pure parts of `maelstrom test`.
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "protocols/maelstrom/harness/nemesis.h"
#include "protocols/maelstrom/harness/set_check.h"
#include "protocols/maelstrom/workloads/possible_sums.h"
#include "sim/core/hash.h"

namespace seedbed::maelstrom::harness {
namespace {

class SetCheck : public ::testing::Test {
 protected:
  // An operation that begins at `ms`, and takes 10 ms.
  void perform(int ms, Op op, Outcome outcome = Outcome::kOk) {
    op.time = std::chrono::milliseconds(ms);
    op.invocation = op.index = ops.size();
    ops.push_back(op);
    op.time += 10ms;
    op.index = ops.size();
    op.outcome = outcome;
    ops.push_back(op);
  }
  void read(int ms, const std::vector<unsigned>& found, bool is_final = false) {
    perform(ms, {.f = "read", .value = found, .is_final = is_final});
  }
  bool reports(const std::string& part) const {
    return check_set(ops).details.line().find(part) != std::string::npos;
  }

  Ops ops;
};

TEST_F(SetCheck, StableLatencyRunsFromTheAcknowledgementToTheLastReadThatMisses) {
  perform(0, {.f = "add", .value = 0U});
  perform(20, {.f = "add", .value = 1U});
  read(100, {0, 1});
  read(250, {1});
  read(400, {0, 1});
  EXPECT_EQ(check_set(ops).validity, Validity::kValid);
  EXPECT_TRUE(reports(":stable-latencies {0 0, 0.5 240, 0.95 240, 0.99 240, 1 240}"));
  EXPECT_TRUE(reports(":stale (0)"));
}

TEST_F(SetCheck, AnUnacknowledgedElementIsLostOnlyAfterItWasRead) {
  perform(0, {.f = "add", .value = 0U}, Outcome::kInfo);
  perform(20, {.f = "add", .value = 1U}, Outcome::kInfo);
  read(100, {});
  EXPECT_EQ(check_set(ops).validity, Validity::kUnknown);
  read(200, {1});
  read(300, {});
  EXPECT_EQ(check_set(ops).validity, Validity::kInvalid);
  EXPECT_TRUE(reports(":lost (1), :never-read-count 1, :never-read (0)"));
}

TEST_F(SetCheck, EveryFinalReadCounts) {
  perform(0, {.f = "add", .value = 0U});
  read(100, {}, true);
  read(100, {0}, true);
  EXPECT_EQ(check_set(ops).validity, Validity::kInvalid);
}

TEST(Grudges, HaveMaelstromsShapes) {
  const std::vector<std::string> five{"a", "b", "c", "d", "e"};
  using Names = std::set<std::string>;
  EXPECT_EQ(grudge_of(PartitionShape::kOne, five)["c"], Names({"a"}));
  EXPECT_EQ(grudge_of(PartitionShape::kMajority, five)["a"], Names({"c", "d", "e"}));
  EXPECT_EQ(grudge_of(PartitionShape::kMinorityThird, five)["b"], Names({"a"}));
  EXPECT_EQ(grudge_of(PartitionShape::kMinorityThird, {"a", "b", "c"})["b"], Names());
  EXPECT_EQ(grudge_of(PartitionShape::kMajoritiesRing, five)["a"], Names({"c", "d"}));
}

TEST(Grudges, InARingEachNodeHearsAnotherMajority) {
  std::vector<std::string> nodes{"0", "1"};
  while (nodes.size() < 26) {
    nodes.push_back(std::to_string(nodes.size()));
    std::set<std::set<std::string>> distinct;
    for (const auto& [node, dropped] : grudge_of(PartitionShape::kMajoritiesRing, nodes)) {
      EXPECT_LT(2 * dropped.size(), nodes.size());
      EXPECT_FALSE(dropped.contains(node));
      distinct.insert(dropped);
    }
    EXPECT_EQ(distinct.size(), nodes.size());
  }
}

TEST(PossibleSums, AgreeWithAllSubsets) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    PossibleSums sums;
    sums.add(7);
    std::set<int64_t> expected{7};
    for (uint64_t i = 0; i < seed % 7; ++i) {
      const auto delta = static_cast<int64_t>(mix(seed, i) % 21) - 10;
      sums.maybe_add(delta);
      for (const int64_t sum : std::set<int64_t>(expected)) expected.insert(sum + delta);
    }
    for (int64_t sum = -70; sum < 80; ++sum) ASSERT_EQ(sums.contains(sum), expected.contains(sum));
  }
}

TEST(PossibleSums, StaySmallAndSoundWithLargeAmounts) {
  PossibleSums sums;
  for (int bit = 1; bit < 60; ++bit) sums.maybe_add(int64_t{1} << bit);
  EXPECT_LE(sums.ranges().size(), 65'536U);
  EXPECT_TRUE(sums.contains((int64_t{1} << 59) + 6));
}

}  // namespace
}  // namespace seedbed::maelstrom::harness
