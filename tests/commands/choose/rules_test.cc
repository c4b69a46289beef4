#include "tools/cli/choose/rules.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace seedbed::choose {
namespace {

using Names = std::vector<std::string>;

Names approaches_of_parts(const Requirements& requirements) {
  Names names;
  for (const Part& part : advise(requirements).parts) names.push_back(part.approach);
  return names;
}

TEST(Rules, EachNamesItsApproach) {
  EXPECT_EQ(advise({.transactions = true, .sql = true}).approach, "Distributed SQL");
  EXPECT_EQ(advise({.transactions = true}).approach, "Transactional KV");
  EXPECT_EQ(advise({.available = true, .allows_stale_reads = true}).approach, "Dynamo-style");
  EXPECT_EQ(advise({.caching = true, .allows_lost_writes = true}).approach, "In-memory");
  EXPECT_EQ(advise({.streaming = true, .replay = true}).approach, "Event log");
}

TEST(Rules, HalfOfAConditionGivesACombination) {
  for (const Requirements& half :
       std::vector<Requirements>{{},
                                 {.sql = true},
                                 {.available = true},
                                 {.caching = true, .allows_stale_reads = true},
                                 {.streaming = true},
                                 {.replay = true}}) {
    EXPECT_EQ(advise(half).approach, "Combination");
    EXPECT_EQ(advise(half).parts.size(), 1U);
  }
}

TEST(Rules, TheFirstThatAppliesWins) {
  Requirements all{true, true, true, true, true, true, true, true};
  int rule = 1;
  for (bool* need : {&all.sql, &all.transactions, &all.available, &all.caching, &all.streaming}) {
    EXPECT_EQ(advise(all).rule, rule++);
    *need = false;
  }
  EXPECT_EQ(advise(all).rule, 6);
}

TEST(Rules, NeedsThatTheApproachLeavesOpenGetTheirOwnParts) {
  EXPECT_EQ(approaches_of_parts({.transactions = true, .replay = true}),
            (Names{"Transactional KV", "Event log"}));
  EXPECT_EQ(approaches_of_parts({.caching = true, .streaming = true, .replay = true}),
            (Names{"Event log", "Cache in front of a store"}));
}

TEST(Rules, AvailabilityContradictsFreshReadsAndTransactions) {
  EXPECT_EQ(advise({.available = true}).contradictions.at(0).flags,
            (Names{"--available", "no --allow-stale-reads"}));
  const Advice both = advise({.transactions = true, .available = true, .allows_stale_reads = true});
  ASSERT_EQ(both.contradictions.size(), 1U);
  EXPECT_EQ(both.contradictions[0].flags, (Names{"--available", "--transactions"}));
  EXPECT_TRUE(advise({.available = true, .allows_lost_writes = true}).contradictions.empty());
}

}  // namespace
}  // namespace seedbed::choose
