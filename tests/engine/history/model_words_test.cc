#include "sim/history/formats/model_words.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "sim/history/balances.h"
#include "sim/history/object.h"
#include "tests/engine/history/samples.h"

namespace seedbed {
namespace {

ModelWords words_of(std::string_view edn) {
  const HistoryReading reading = read_text("jepsen-edn", edn);
  EXPECT_TRUE(reading.history) << to_string(reading.findings.at(0));
  return in_model_words(reading.history.value_or(History()));
}

// "dequeue() returned "1"; ..."
std::string told(const History& history) {
  std::string text;
  for (const Entry& entry : history.entries()) {
    text += (text.empty() ? "" : "; ") + to_string(history, entry) + ' ' + describe(history, entry);
  }
  return text;
}

TEST(ModelWords, LeaveAloneWhatModelsKnow) {
  for (const char* name : {"register.edn", "keyed.edn", "list_append.edn", "set.edn"}) {
    const History history = history_of(sample(name));
    const ModelWords words = in_model_words(history);
    EXPECT_TRUE(words.notes.empty()) << name;
    EXPECT_EQ(difference(words.history, history), std::nullopt) << name;
  }
}

TEST(ModelWords, CallALockAnAcquire) {
  const ModelWords words = words_of(
      "{:type :invoke :process 1 :f :lock :value \"n1\"}{:type :ok :process 1 :f :lock :value "
      "\"n1\"}{:type :invoke :process 1 :f :unlock}{:type :ok :process 1 :f :unlock}");
  EXPECT_EQ(told(words.history), "acquire(\"n1\") completed; release() completed");
  EXPECT_EQ(words.notes.size(), 1u);
}

TEST(ModelWords, MakeDequeuesOfADrainOneAfterTheOther) {
  const ModelWords words = words_of(
      "{:type :invoke :process 1 :f :enqueue :value 7}{:type :ok :process 1 :f :enqueue :value 7}"
      "{:type :invoke :process 2 :f :drain}{:type :ok :process 2 :f :drain :value (7 8)}");
  EXPECT_EQ(told(words.history),
            "enqueue(\"7\") completed; dequeue() returned \"7\"; dequeue() returned \"8\"; "
            "dequeue() found nothing");
  const std::vector<Entry>& entries = words.history.entries();
  EXPECT_TRUE(precedes(entries[1], entries[2])) << "nothing else began or ended meanwhile";
  EXPECT_TRUE(precedes(entries[2], entries[3]));
}

TEST(ModelWords, DoNotKnowWhenADrainTookWhatWhileOthersRan) {
  const ModelWords words = words_of(
      "{:type :invoke :process 2 :f :drain}{:type :invoke :process 1 :f :enqueue :value 7}"
      "{:type :ok :process 1 :f :enqueue :value 7}{:type :ok :process 2 :f :drain :value [7 8]}");
  const std::vector<Entry>& entries = words.history.entries();
  ASSERT_EQ(entries.size(), 4u);
  for (const Entry& one : entries) {
    for (const Entry& other : entries) EXPECT_FALSE(precedes(one, other));
  }
}

TEST(ModelWords, MakeAsManyDequeuesOfAnUnknownDrainAsValuesAreLeft) {
  const ModelWords words = words_of(
      "{:type :invoke :process 1 :f :enqueue :value 7}{:type :ok :process 1 :f :enqueue :value 7}"
      "{:type :invoke :process 1 :f :enqueue :value 8}{:type :ok :process 1 :f :enqueue :value 8}"
      "{:type :invoke :process 2 :f :drain}{:type :info :process 2 :f :drain}"
      "{:type :invoke :process 3 :f :drain}{:type :fail :process 3 :f :drain}");
  ASSERT_EQ(words.history.size(), 5u);
  EXPECT_EQ(words.history.entries()[3].outcome(), Outcome::kInfo);
  EXPECT_EQ(words.history.entries()[4].outcome(), Outcome::kFail);
}

TEST(ModelWords, OpenABank) {
  const ModelWords words = words_of(
      "{:type :invoke :process 1 :f :transfer :value {:from 0 :to 1 :amount 5}}"
      "{:type :ok :process 1 :f :transfer :value {:from 0 :to 1 :amount 5}}"
      "{:type :invoke :process 2 :f :read}{:type :ok :process 2 :f :read :value {0 5, 1 15}}");
  EXPECT_EQ(told(words.history), "transfer(0,1,5) completed; read() returned [0=5 1=15]");
  EXPECT_EQ(words.history.convention().initial, "20");
}

TEST(ModelWords, LeaveAloneWhatIsNoBank) {
  const char* const others[] = {
      "{:type :invoke :process 1 :f :transfer :value {:from 0 :to 1}}",
      "{:type :invoke :process 1 :f :transfer :value 5}",
      ("{:type :invoke :process 1 :f :transfer :value {:from 0 :to 1 :amount 5}}"
       "{:type :invoke :process 2 :f :read}{:type :ok :process 2 :f :read :value {0 nil}}")};
  for (const char* edn : others) {
    const ModelWords words = words_of(edn);
    EXPECT_EQ(words.history.convention().initial, std::nullopt) << edn;
    EXPECT_EQ(words.history.entries()[0].operation.key, "") << edn;
  }
}

// Elle-cli's histories may have nothing else.
TEST(ModelWords, OpenABankThatIsOnlyRead) {
  const std::string_view json =
      "[{\"type\":\"invoke\",\"f\":\"read\",\"process\":0},{\"type\":\"ok\",\"f\":\"read\","
      "\"process\":0,"
      "\"value\":{\"0\":30,\"1\":-10}}]";
  const HistoryReading reading = read_text("jepsen-json", json);
  ASSERT_TRUE(reading.history);
  const ModelWords words = in_model_words(*reading.history);
  EXPECT_EQ(object_of(words.history), ObjectKind::kBank);
  EXPECT_EQ(told(words.history), "read() returned [0=30 1=-10]");
  EXPECT_EQ(words.history.convention().initial, "20");
}

std::string read_of(int process, std::string_view found) {
  return fmt::format(
      "{{:type :invoke :process {0} :f :read}}{{:type :ok :process {0} :f :read :value {1}}}",
      process, found);
}
std::string write_of(int process, std::string_view value) {
  return fmt::format(
      "{{:type :invoke :process {0} :f :write :value {1}}}"
      "{{:type :ok :process {0} :f :write :value {1}}}",
      process, value);
}

TEST(ModelWords, SayWhichAccountsAreWrong) {
  const ModelWords words =
      words_of(read_of(1, "{0 5, 1 5}") + read_of(1, "{0 10, 1 nil}") + read_of(1, "{0 10, 7 0}"));
  const auto& entries = words.history.entries();
  EXPECT_FALSE(entries[0].response.output->starts_with(kWrongAccounts));
  EXPECT_EQ(entries[1].response.output, "wrong accounts: 1 holds no number");
  EXPECT_EQ(entries[2].response.output, "wrong accounts: 7 was not there before");
}

TEST(ModelWords, MakeASetOfWritesAndReadsOfAllRows) {
  const ModelWords words =
      words_of(read_of(2, "#{9}") + write_of(1, "4") + read_of(2, "#{4 9}") + write_of(1, "5"));
  EXPECT_EQ(object_of(words.history), ObjectKind::kSet);
  EXPECT_EQ(told(words.history),
            "read() returned []; add(\"4\") completed; read() returned [4]; add(\"5\") completed");
  ASSERT_EQ(words.notes.size(), 1u);
  EXPECT_NE(words.notes[0].find("1 that nobody wrote"), std::string::npos);
  // A row that comes from nowhere stays a mistake.
  EXPECT_EQ(told(words_of(write_of(1, "4") + read_of(2, "#{}") + read_of(2, "#{9}")).history),
            "add(\"4\") completed; read() returned []; read() returned [9]");
}

TEST(ModelWords, TakeKeysThatAreWrittenInTurnApart) {
  const ModelWords words = words_of(write_of(1, "5") + read_of(2, "[5 [\"5_1\" nil]]"));
  EXPECT_EQ(words.history.order(), Order::kSessions);
  EXPECT_EQ(told(words.history),
            "write(5_0,\"5\") completed; write(5_1,\"5\") completed; read(5_1) returned \"5\"; "
            "read(5_0) found nothing");
}

TEST(ModelWords, AddTheWritersThatAFileOfReadsLacks) {
  const std::string reads =
      "{:type :invoke :process 1 :f :read :value [[:r 0 nil] [:r 1 nil]]}"
      "{:type :ok :process 1 :f :read :value [[:r 0 1] [:r 1 nil]]}";
  const ModelWords words = words_of(reads);
  EXPECT_EQ(told(words.history),
            "txn([write 0 1]) is unknown (the file does not have it); txn([read 0 1] [read 1 "
            "nothing]) completed");
  const std::string write =
      "{:type :invoke :process 1 :f :w :value [[:w 5 5]]}"
      "{:type :ok :process 1 :f :w :value [[:w 5 5]]}";
  EXPECT_EQ(words_of(reads + write).history.size(), 2u) << "it has writers";
}

}  // namespace
}  // namespace seedbed
