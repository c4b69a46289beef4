// seedbed check of unique ids, Kafka's logs and etcd's operations.json.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

std::string operation(int process, std::string_view function, std::string_view asked,
                      std::string_view found, std::string_view type = "ok",
                      std::string_view more = "") {
  return fmt::format(
      "{{:process {0} :type :invoke :f :{1} :value {2}}}\n"
      "{{:process {0} :type :{4} :f :{1} :value {3} {5}}}\n",
      process, function, asked, found, type, more);
}

// The names of the anomalies, or else the verdict.
std::string result_of(const Ran& ran) {
  if (ran.code > 2) return ran.err;
  const nlohmann::json json = ran.json();
  std::string names;
  for (const auto& anomaly : json["anomalies"]) {
    names += (names.empty() ? "" : " ") + anomaly["name"].get<std::string>();
  }
  EXPECT_EQ(ran.code, json["verdict"] == "pass" ? 0 : names.empty() ? 2 : 1);
  return names.empty() ? json["verdict"].get<std::string>() : names;
}

// An export must get the same result as the history itself.
std::string judged(const std::string& history) {
  const Shell shell;
  shell.write("h", history);
  std::string result = result_of(shell.run("seedbed check h --json"));
  EXPECT_EQ(result_of(shell.run("seedbed export h --to jepsen-edn | seedbed check - --json")),
            result);
  return result;
}

TEST(UniqueIds, MustDiffer) {
  const auto id = [](std::string_view value, std::string_view type = "ok") {
    return operation(0, "generate", "nil", value, type);
  };
  EXPECT_EQ(judged(id("1") + id("\"1\"") + id("[1 2]") + id("[2 2]") + id("1", "fail")), "pass");
  EXPECT_EQ(judged(id("[1 2]") + id("3") + id("[1 2]")), "duplicate-id");
  EXPECT_EQ(judged(id("nil", "info")), "inconclusive");
}

std::string sent(int value, int offset, int process = 0) {
  return operation(process, "send", fmt::format("[[:send :k {}]]", value),
                   fmt::format("[[:send :k [{} {}]]]", offset, value));
}

std::string polled(std::string_view pairs, int process = 1, std::string_view more = "") {
  return operation(process, "poll", "[[:poll]]", fmt::format("[[:poll {{:k [{}]}}]]", pairs), "ok",
                   more);
}

// Sparse offsets. Process 9 has polled all three messages.
const std::string kLog =
    sent(1, 10) + sent(2, 20) + sent(3, 30) + polled("[10 1] [20 2] [30 3]", 9);

TEST(Kafka, FindsWrongMessages) {
  EXPECT_EQ(judged(kLog + polled("[20 2]") + polled("[30 3]")), "pass");
  EXPECT_EQ(judged(kLog + sent(4, 30, 2) + polled("[30 4]")), "inconsistent-offsets");
  EXPECT_EQ(judged(kLog + polled("[40 3]")), "duplicate");
  EXPECT_EQ(judged(kLog + sent(3, 40) + polled("[40 3]")), "pass") << "it was sent twice";
  EXPECT_EQ(judged(sent(1, 0) + sent(2, 1) + polled("[1 2]")), "lost-write");
  EXPECT_EQ(judged(kLog + polled("[40 4]")), "unsent-read");
  const std::string_view four = "[[:send :k 4]]";
  EXPECT_EQ(judged(kLog + operation(2, "send", four, four, "fail") + polled("[40 4]")),
            "aborted-read");
  EXPECT_EQ(judged(kLog + operation(2, "send", four, four, "info") + polled("[40 4]")), "pass");
}

TEST(Kafka, FindsWrongOrders) {
  EXPECT_EQ(judged(kLog + polled("[10 1] [30 3]")), "int-poll-skip");
  EXPECT_EQ(judged(kLog + polled("[20 2] [10 1]")), "int-nonmonotonic-poll");
  EXPECT_EQ(judged(kLog + polled("[10 1]") + polled("[30 3]")), "poll-skip");
  EXPECT_EQ(judged(kLog + polled("[20 2]") + polled("[20 2]")), "nonmonotonic-poll");
  EXPECT_EQ(judged(sent(1, 5) + sent(2, 4) + polled("[4 2] [5 1]")), "nonmonotonic-send");
  EXPECT_EQ(judged(operation(0, "txn", "[[:send :k 1] [:send :k 2]]",
                             "[[:send :k [5 1]] [:send :k [4 2]]]") +
                   polled("[4 2] [5 1]")),
            "int-nonmonotonic-send");
}

TEST(Kafka, FindsReadsOfUncommittedTransactions) {
  EXPECT_EQ(judged(operation(0, "txn", "[[:send :k 1] [:poll]]",
                             "[[:send :k [0 1]] [:poll {:k [[0 1]]}]]")),
            "precommitted-read");
  EXPECT_EQ(judged("{:process 0 :type :invoke :f :txn :value [[:send :a 1] [:poll]]}" +
                   operation(1, "txn", "[[:send :b 1] [:poll]]",
                             "[[:send :b [0 1]] [:poll {:a [[0 1]]}]]") +
                   "{:process 0 :type :ok :f :txn :value [[:send :a [0 1]] [:poll {:b [[0 1]]}]]}"),
            "G1c");
}

TEST(Kafka, LetsAConsumerJumpWhereItsPositionMayChange) {
  const std::string start = kLog + polled("[20 2]");
  const std::string again = polled("[10 1]");
  const std::string assign = operation(1, "assign", "[:k]", "[:k]");
  EXPECT_EQ(judged(start + assign + again), "nonmonotonic-poll");
  EXPECT_EQ(judged(start + operation(1, "assign", "[:j]", "[:j]") + assign + again), "pass");
  EXPECT_EQ(
      judged(start + operation(1, "assign", "[:k]", "[:k]", "ok", ":seek-to-beginning? true") +
             again),
      "pass");
  EXPECT_EQ(judged(start + operation(1, "subscribe", "[:k]", "[:k]") + again + again), "pass");
  EXPECT_EQ(judged(kLog + polled("[20 2] [10 1]", 1, ":rebalance-log [{:keys [:k]}]")), "pass");
  EXPECT_EQ(
      judged(kLog + again + operation(1, "poll", "[[:poll]]", "[[:poll {:k [[20 2]]}]]", "fail") +
             polled("[30 3]")),
      "pass");
}

TEST(Kafka, IsInconclusiveIfAMessageIsLostOrLate) {
  EXPECT_EQ(judged(sent(1, 0)), "inconclusive");
  EXPECT_EQ(judged(kLog + sent(4, 40)), "pass") << "nobody polled afterwards";
  EXPECT_EQ(judged(kLog + sent(4, 40) + polled("", 9)), "inconclusive");
}

TEST(Kafka, NeedsNoInvocations) {
  EXPECT_EQ(judged("{:process 0 :type :info :f :send :value [[:send :k [0 1]]]}"
                   "{:process 1 :type :ok :f :poll :value [[:poll {:k [[0 1]]}]]}"),
            "pass");
}

TEST(Kafka, RefusesAMalformedPoll) {
  const Shell shell;
  shell.write("h", sent(1, 0) + polled("7"));
  EXPECT_TRUE(is_one_error(shell.run("seedbed check h").err, "line 3: an operation on logs has 7"));
}

// A request of one client that is called at `time` and takes 5 ns.
std::string request(int time, std::string_view input, std::string_view output) {
  return fmt::format(R"({{"ClientId": {0}, "Input": {{{1}}}, "Call": {0}, )"
                     R"("Output": {{{2}}}, "Return": {3}}})",
                     time, input, output, time + 5) +
         '\n';
}

std::string put(int time, std::string_view value, int revision) {
  return request(
      time,
      fmt::format(R"("Type": "txn", "Txn": {{"OperationsOnSuccess": [{{"Type": "put-operation", )"
                  R"("Put": {{"Key": "k", "Value": {{"Value": "{}"}}}}}}]}})",
                  value),
      revision == 0 ? R"("Error": "timeout")"
                    : fmt::format(R"("Txn": {{"Results": [{{}}]}}, "Revision": {})", revision));
}

std::string get(int time, std::string_view value, int mod_revision, int revision, int at = 0) {
  return request(
      time, fmt::format(R"("Type": "range", "Range": {{"Start": "k", "Revision": {}}})", at),
      fmt::format(R"("Range": {{"KVs": [{{"Key": "k", "Value": {{{}}}, "ModRevision": {}}}], )"
                  R"("Count": 1}}, "Revision": {})",
                  value, mod_revision, revision));
}

constexpr std::string_view kOne = R"("Value": "1")";

TEST(EtcdOperations, AreJudgedByTheirRevisions) {
  const std::string start = put(10, "1", 2) + put(20, "2", 3);
  EXPECT_EQ(judged(start + get(30, kOne, 2, 3, 2)), "pass");
  EXPECT_EQ(judged(start + get(25, kOne, 2, 2)), "pass") << "it overlaps the second put";
  EXPECT_EQ(judged(start + get(30, kOne, 2, 2)), "stale-revision");
  EXPECT_EQ(judged(start + get(30, kOne, 2, 3)), "wrong-response");
  EXPECT_EQ(judged(start + put(21, "3", 3)), "duplicate-revision");
  EXPECT_EQ(judged(start + get(30, kOne, 2, 3, 4)), "future-revision");
  EXPECT_EQ(
      judged(start +
             request(30, R"("Type": "compact", "Compact": {"Revision": 3})", R"("Revision": -1)") +
             get(40, kOne, 2, 3, 2)),
      "compacted-revision");
  EXPECT_EQ(judged(put(10, "aaaaaaaaaaaaaaaaaaaa", 2) + get(20, R"("Hash": 932493001)", 2, 2)),
            "pass");
}

TEST(EtcdOperations, NeedAllClientsToExplainEveryRevision) {
  const Shell shell;
  shell.write("test/client-1/operations.json", put(10, "0", 2) + get(30, kOne, 3, 3));
  const std::string check = "seedbed check --json test";
  EXPECT_EQ(result_of(shell.run(check + "/client-1/operations.json")), "inconclusive");
  EXPECT_EQ(result_of(shell.run(check)), "unexplained-revision");
  shell.write("test/client-2/operations.json", put(20, "1", 0));
  EXPECT_EQ(result_of(shell.run(check)), "pass");
  shell.write("test/client-2/operations.json", put(40, "1", 0));
  EXPECT_EQ(result_of(shell.run(check)), "unexplained-revision") << "it was called too late";
}

TEST(EtcdOperations, WithAnUnknownOptionAreRefused) {
  const Shell shell;
  shell.write("h", request(1, R"("Type": "range", "Range": {"Start": "k", "Serializable": true})",
                           R"("Error": "x")"));
  EXPECT_TRUE(
      is_one_error(shell.run("seedbed check h").err, "unsupported: the option \"Serializable\""));
}

}  // namespace
}  // namespace seedbed
