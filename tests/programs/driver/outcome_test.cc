#include "sim/driver/outcome.h"

#include <gtest/gtest.h>

namespace seedbed {
namespace {

using enum SearchOutcome;

TEST(Classify, TheGravestThingInAHuntCounts) {
  CampaignResult hunt;
  EXPECT_EQ(classify(hunt), kInconclusive);
  hunt.runs = 9;
  EXPECT_EQ(classify(hunt), kPass);
  hunt.unexpected = hunt.inconclusive = 1;
  EXPECT_EQ(classify(hunt), kInconclusive);
  hunt.missing = {"a gap"};
  EXPECT_EQ(classify(hunt), kIncomplete);
  EXPECT_EQ(classify(hunt, /*gaps_are_warnings=*/true), kInconclusive);
  ++hunt.unexpected;
  EXPECT_EQ(classify(hunt), kFinding);
  hunt.nondeterministic = 1;
  EXPECT_EQ(classify(hunt), kNondeterminism);
  hunt.interrupted = true;
  EXPECT_EQ(classify(hunt), kInterrupted);
  hunt.lost = {{.first = 4, .last = 5}};
  EXPECT_EQ(classify(hunt), kError);
}

TEST(Classify, OnlyAFindingWithAVerdictCanBeRecorded) {
  EXPECT_TRUE(can_be_recorded({.verdict = "liveness"}));
  for (const char* const verdict : {"crash", "hang", "pass", "inconclusive", "nondeterminism"})
    EXPECT_FALSE(can_be_recorded({.verdict = verdict})) << verdict;
  EXPECT_EQ(classify(CampaignFinding{.verdict = "crash"}), kFinding);
  EXPECT_EQ(classify(CampaignFinding{.verdict = "nondeterminism"}), kNondeterminism);
}

}  // namespace
}  // namespace seedbed
