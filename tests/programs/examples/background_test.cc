#include "sim/programs/requests/background.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/programs/requests/search/request_work.h"

namespace seedbed::examples {
namespace {

Exchanges made_exchanges(const std::vector<std::pair<std::string, std::string>>& texts) {
  Exchanges all;
  for (const auto& [message, reply] : texts) {
    Exchange& exchange = *all.Add();
    exchange.set_role("worker");
    exchange.set_peer("db");
    exchange.set_message(message);
    exchange.set_reply(reply);
    exchange.set_pause_ms(500);
  }
  return all;
}

const Exchanges& idle_polls() {
  static const Exchanges polls = made_exchanges({{"DELETE FROM jobs WHERE due < 100", "DELETE 0"},
                                                 {"DELETE FROM jobs WHERE due < 600", "DELETE 0"}});
  return polls;
}

TEST(BackgroundWork, APollIsIdleAtAnyTimeUnlessItFindsSomething) {
  const Exchanges later = made_exchanges({{"DELETE FROM jobs WHERE due < 900", "DELETE 0"},
                                          {"DELETE FROM jobs WHERE due < 950", "DELETE 1"}});
  const RequestWork work(later, idle_polls());
  ASSERT_EQ(work.exchanges().size(), 1);
  EXPECT_EQ(work.exchanges()[0].reply(), "DELETE 1");
  EXPECT_EQ(work.polling_period_ms(), 500U);
}

TEST(BackgroundWork, HasTheCommitOfAJobButNotThatOfAPoll) {
  const Exchanges poll = made_exchanges({{"SELECT", "SELECT 0"}, {"COMMIT", "COMMIT"}});
  Exchanges whole = made_exchanges({{"SELECT", "SELECT 1"}, {"COMMIT", "COMMIT"}});
  whole.MergeFrom(poll);
  const RequestWork work(whole, poll);
  ASSERT_EQ(work.exchanges().size(), 2);
  EXPECT_TRUE(work.exchanges()[1].is_routine());
}

TEST(BackgroundWork, HasPointsInTheFirstTwoRoundsOfALoop) {
  const RequestWork work(
      made_exchanges({{"SET a 1", "OK"}, {"SET a 2", "OK"}, {"SET a 3", "OK"}, {"DEL b", "1"}}),
      {});
  EXPECT_EQ(work.points(), (std::vector<uint32_t>{1, 2, 4}));
}

TEST(BackgroundWork, TheCommitsOfDifferentStatementsAreNoLoop) {
  const Exchanges commit = made_exchanges({{"COMMIT", "COMMIT"}});
  Exchanges whole;
  for (const char* const table : {"projects", "networks", "subnets"}) {
    whole.MergeFrom(made_exchanges({{std::string("INSERT INTO ") + table, "INSERT 0 1"}}));
    whole.MergeFrom(commit);
  }
  EXPECT_EQ(RequestWork(whole, commit).points().size(), 6U);
}

TEST(BackgroundWork, OnlyAValueInAPolledTableIsBookkeeping) {
  const RequestWork work(made_exchanges({{"UPDATE accounts", "UPDATE 1"}}), idle_polls());
  using Kind = Difference::Kind;
  EXPECT_TRUE(
      work.is_bookkeeping({.kind = Kind::kValue, .subject = "db.jobs", .is_in_rows = true}));
  EXPECT_FALSE(
      work.is_bookkeeping({.kind = Kind::kMissing, .subject = "db.jobs", .is_in_rows = true}));
  EXPECT_FALSE(
      work.is_bookkeeping({.kind = Kind::kValue, .subject = "db.accounts", .is_in_rows = true}));
}

TEST(BackgroundWork, ItsFateNamesALostOrARepeatedMessage) {
  const Exchanges due = made_exchanges({{"POP jobs", "7"}, {"SHIP 7", "OK"}});
  EXPECT_EQ(fate_of_work(due, 1, made_exchanges({{"POP jobs", "7"}})),
            "worker never sent db `SHIP 7`");
  EXPECT_EQ(
      fate_of_work(due, 2, made_exchanges({{"POP jobs", "7"}, {"SHIP 7", "OK"}, {"SHIP 7", "OK"}})),
      "worker sent db `SHIP 7` again");
  EXPECT_EQ(fate_of_work(due, 1, due), "");
}

}  // namespace
}  // namespace seedbed::examples
