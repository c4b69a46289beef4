// Jepsen files that record completed operations, and no invocations.
#include <gtest/gtest.h>

#include "tests/engine/history/samples.h"

namespace seedbed {
namespace {

TEST(ReturnsOnly, TransactionsHaveSessionOrder) {
  const HistoryReading reading =
      read_text("jepsen-edn",
                "{:process :nemesis :type :invoke :f :start}\n"
                "{:process 0 :type :ok :f :txn :value [[:append :a 1] [:r :b [7]]]}\n"
                "{:process 1 :type :fail :f :txn :value [[:append :a 2]]}\n"
                "{:type :info :value [[:append :b 7]]}\n");
  ASSERT_TRUE(reading.history);
  const History& history = *reading.history;
  EXPECT_EQ(history.order(), Order::kSessions);
  ASSERT_EQ(history.size(), 3u);
  EXPECT_EQ(to_string(history, history.entries()[0]), "txn([append :a 1] [read :b [7]])");
  EXPECT_EQ(history.entries()[0].outcome(), Outcome::kOk);
  EXPECT_EQ(history.entries()[1].outcome(), Outcome::kFail);
  EXPECT_EQ(history.entries()[2].outcome(), Outcome::kInfo);
  EXPECT_FALSE(precedes(history.entries()[0], history.entries()[1]));
}

TEST(ReturnsOnly, PlainOperationsAreReadInEachNotation) {
  const std::pair<std::string, std::string> files[] = {
      {"jepsen-text", "1\t:ok\t:write\t5\n2\t:ok\t:read\t5\n"},
      {"jepsen-json", R"({"process": 1, "type": "ok", "f": "write", "value": 5}
                         {"process": 2, "type": "ok", "f": "read", "value": 5})"}};
  for (const auto& [format, text] : files) {
    const HistoryReading reading = read_text(format, text);
    ASSERT_TRUE(reading.history) << format;
    EXPECT_EQ(reading.history->order(), Order::kSessions);
    ASSERT_EQ(reading.history->size(), 2u);
    EXPECT_EQ(reading.history->entries()[1].response.output, "5");
  }
}

TEST(ReturnsOnly, ALaterInvocationMakesEarlierReturnsUnpaired) {
  const HistoryReading reading = read_text("jepsen-edn",
                                           "{:process 0 :type :ok :f :txn :value [[:w :a 1]]}\n"
                                           "{:process 0 :type :invoke :f :txn :value [[:w :a 2]]}");
  ASSERT_FALSE(reading.history);
  EXPECT_EQ(reading.findings.front().kind, FindingKind::kUnpairedReturn);
}

}  // namespace
}  // namespace seedbed
