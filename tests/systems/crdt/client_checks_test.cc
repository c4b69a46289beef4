// The checks that use only what clients see: on events that a test makes up, and in runs.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/crdt/checks/client_reads.h"
#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/spec.h"
#include "protocols/parts/final_reads/final_reads.pb.h"
#include "sim/history/history.pb.h"
#include "tests/engine/check/message_event.h"
#include "tests/storm.h"

namespace seedbed::crdt {
namespace {

constexpr NodeId kOne{1};
constexpr NodeId kTwo{2};
constexpr NodeId kClient{3};

// One client of two replicas, whose settling time is 2 s.
class Session {
 public:
  static Session of_reads() {
    return Session(std::make_unique<ReadsIncludeUpdates>(
        ClientReadOptions{.servers = {kOne, kTwo}, .settle_time = 2s, .ids_per_client = 1000}));
  }
  static Session of_agreement() {
    return Session(std::make_unique<final_reads::FinalReadsAgree>(std::vector{kOne, kTwo}, 2s));
  }

  Session& update(NodeId replica, const Operation& operation) {
    invoke(operation);
    wire::Change::Response response;
    response.set_operation(operation_);
    receive(replica, response);
    return complete(Response::done());
  }
  Session& timed_out(const Operation& operation) {
    invoke(operation);
    return complete(Response::info("timeout"));
  }
  // `version`: how many updates of n1 the replica says that it has.
  Session& read(NodeId replica, const std::string& key, const std::string& value,
                uint64_t version = 0) {
    invoke(Operation::read(key));
    wire::Read::Response response;
    if (version > 0) {
      response.mutable_seen()->add_replicas(1);
      response.mutable_seen()->add_numbers(version);
    }
    receive(replica, response);
    return complete(Response::found(value));
  }
  // Round 1 begins a second before the settling time is over, and round 2 when it is over.
  Session& scan(uint32_t round, NodeId replica, const std::string& key, const std::string& value) {
    now_ = kStart + round * 1s;
    final_reads::Scan::Request request;
    request.set_round(round);
    emit(message_event(EventKind::kSend, kClient, request, replica));
    final_reads::Scan::Response response;
    response.set_round(round);
    response.add_rows()->set_key(key);
    response.mutable_rows(0)->set_value(value);
    receive(replica, response);
    return *this;
  }
  Session& event(EventKind kind, NodeId node = {}, std::string_view name = {}) {
    emit({.kind = kind, .node = node, .name = name});
    return *this;
  }
  Session& heal() { return event(EventKind::kHeal); }

  // The message of the violation, "pass", or "no result".
  std::string verdict() {
    checker_->finish();
    const std::vector<CheckResult> results = checker_->results();
    if (results.empty()) return "no result";
    return results[0].status == CheckStatus::kPass ? "pass" : results[0].message;
  }
  std::string last_read(NodeId replica, const std::string& key, const std::string& value) {
    return read(replica, key, value).verdict();
  }

 private:
  explicit Session(std::unique_ptr<Checker> checker) : checker_(std::move(checker)) {}

  void emit(TraceEvent event) {
    event.index = EventIndex{++events_};
    event.time = now_;
    if (checker_->interests().contains(event.kind)) checker_->on_event(event);
  }
  void receive(NodeId replica, const google::protobuf::Message& message) {
    TraceEvent event = message_event(EventKind::kReceive, kClient, message, replica);
    event.name = message.GetDescriptor()->full_name();
    emit(event);
  }
  void invoke(const Operation& operation) {
    history::Operation payload;
    store(operation, &payload);
    function_ = operation.function;
    emit({.kind = EventKind::kInvoke,
          .node = kClient,
          .id = 3000 + ++operation_,
          .name = function_,
          .payload = &payload});
  }
  Session& complete(const Response& response) {
    history::Operation payload;
    store(response, &payload);
    emit({.kind = EventKind::kReturn,
          .node = kClient,
          .id = 3000 + operation_,
          .value = static_cast<uint64_t>(response.outcome),
          .name = function_,
          .payload = &payload});
    return *this;
  }

  std::unique_ptr<Checker> checker_;
  uint64_t events_ = 0;
  uint64_t operation_ = 0;
  std::string function_;
  Time now_ = kStart;
};

Operation call(const std::string& function, const std::string& key, const std::string& argument) {
  return {.function = function, .key = key, .argument = argument};
}

// A session in which n1 has acknowledged `operations`.
Session after(const std::vector<Operation>& operations) {
  Session session = Session::of_reads();
  for (const Operation& operation : operations) session.update(kOne, operation);
  return session;
}

#define EXPECT_SAYS(verdict, words) EXPECT_PRED_FORMAT2(::testing::IsSubstring, words, verdict)

TEST(ReadsIncludeUpdates, ReadIncludesWhatItsOwnReplicaAcknowledged) {
  const std::vector added{call("add", "set:a", "red")};
  EXPECT_EQ(after(added).last_read(kOne, "set:a", R"({"red"})"), "pass");
  EXPECT_EQ(after(added).last_read(kTwo, "set:a", "{}"), "pass");
  EXPECT_EQ(after(added).last_read(kOne, "set:a", "{}"),
            "a client read set:a = {} at n1, but after the acknowledged updates set:a must contain "
            "\"red\"");
}

TEST(ReadsIncludeUpdates, UpdateOfUnknownOutcomeMayOrMayNotTakeEffect) {
  for (const char* value : {"{}", R"({"red"})"}) {
    Session session = Session::of_reads();
    session.timed_out(call("remove", "set:a", "red")).update(kOne, call("add", "set:a", "red"));
    EXPECT_EQ(session.last_read(kOne, "set:a", value), "pass");
  }
}

TEST(ReadsIncludeUpdates, EachTypeHasItsOwnRule) {
  struct Case {
    std::string key;
    std::vector<Operation> updates;
    std::string right;
    std::string wrong;
    std::string expected;
  };
  const auto again = [](const std::string& key) {
    return std::vector{call("remove", key, "x"), call("add", key, "x")};
  };
  const auto twice = [](const std::string& key) {
    return std::vector{call("write", key, "x"), call("write", key, "y")};
  };
  const std::vector<Case> cases{
      {"set:a",
       {call("add", "set:a", "x"), call("remove", "set:a", "x")},
       "{}",
       R"({"x"})",
       "must not contain"},
      {"strict-set:a", again("strict-set:a"), R"({"x"})", "{}", "must contain"},
      {"once-set:a", again("once-set:a"), "{}", R"({"x"})", "must not contain"},
      {"flag:a", {call("enable", "flag:a", "")}, "on", "off", "must be on"},
      {"register:a", twice("register:a"), R"("y")", R"("x")", "was replaced"},
      {"register:a", twice("register:a"), R"("y")", "nothing", "must have a value"},
      {"siblings:a", twice("siblings:a"), R"({"y"})", R"({"x", "y"})", "was replaced"},
      {"total:a",
       {Operation::increment("total:a", 5), Operation::decrement("total:a", 2)},
       "3",
       "5",
       "must be 3"},
      {"text:a",
       {call("insert", "text:a", "für"), call("erase", "text:a", "1")},
       R"("ür")",
       R"("ü")",
       "at least 2 characters"},
      {"cart:a",
       {call("add", "cart:a", "apple plum"), Operation::erase("cart:a/apple")},
       "{plum: 1}",
       "{}",
       "cart:a/plum must be 1"},
      {"map:a",
       {call("add", "map:a/map:/set:", R"(", \)"), call("enable", "map:a/flag:f", "")},
       R"({flag:f: on, map:: {set:: {"\", \\"}}})",
       "{flag:f: on}",
       "map:a/map:/set: must contain"},
      {"orders:a",
       {Operation::increment("cart:a/plum", 2), call("checkout", "cart:a", "")},
       R"({"{plum: 2}"})",
       R"({"{plum: 2}", "{plum: 2}"})",
       "at most 2 of cart:a/plum"}};
  for (const Case& one : cases) {
    EXPECT_EQ(after(one.updates).last_read(kOne, one.key, one.right), "pass") << one.key;
    EXPECT_SAYS(after(one.updates).last_read(kOne, one.key, one.wrong), one.expected);
  }
}

TEST(ReadsIncludeUpdates, VersionsTellWhatARemovalObservedUnlessItsReplicaCrashed) {
  for (const bool crashes : {false, true}) {
    Session session = after({call("add", "set:a", "red")});
    session.read(kOne, "set:b", "{}", 1).read(kTwo, "set:b", "{}", 1);
    if (crashes) session.event(EventKind::kCrash, kTwo);
    session.update(kTwo, call("remove", "set:a", "red"));
    EXPECT_SAYS(session.last_read(kTwo, "set:a", R"({"red"})"),
                crashes ? "pass" : "must not contain");
  }
}

TEST(ReadsIncludeUpdates, FinalReadIncludesTheUpdatesOfAllReplicasThatRemain) {
  for (const bool is_cut_off : {false, true}) {
    Session session = after({call("add", "set:a", "red")});
    session.heal();
    if (is_cut_off) session.event(EventKind::kOutside, kOne);
    session.scan(2, kOne, "set:a", R"({"red"})").scan(2, kTwo, "set:a", "{}");
    EXPECT_SAYS(session.verdict(), is_cut_off ? "pass" : "set:a = {} at n2");
  }
}

TEST(ReadsIncludeUpdates, ReadBeforeTheSettlingTimeIsOverMayBeStale) {
  Session session = after({call("add", "set:a", "red")});
  session.heal().scan(1, kOne, "set:a", R"({"red"})").scan(1, kTwo, "set:a", "{}");
  EXPECT_EQ(session.verdict(), "pass");
}

TEST(ReadsIncludeUpdates, ReadsAfterALostDiskAreNotJudged) {
  Session session = after({call("add", "set:a", "red")});
  session.event(EventKind::kAssumption, kOne, "disks_keep");
  EXPECT_EQ(session.last_read(kOne, "set:a", "{}"), "no result");
}

// n1 returns 1 in both rounds.
std::string agreement(const std::string& first, const std::string& second) {
  Session session = Session::of_agreement();
  session.heal().scan(1, kOne, "total:a", "1").scan(1, kTwo, "total:a", first);
  if (!second.empty()) session.scan(2, kOne, "total:a", "1").scan(2, kTwo, "total:a", second);
  return session.verdict();
}

TEST(FinalReadsAgree, OnlyADifferenceInBothRoundsIsAViolation) {
  EXPECT_EQ(agreement("1", "1"), "pass");
  EXPECT_EQ(agreement("2", "2"),
            "2.000s after the faults ended, a client still read total:a as 1 at n1 and 2 at n2");
  EXPECT_EQ(agreement("1", "2"), "no result");  // a late request has just reached n2
  EXPECT_EQ(agreement("2", ""), "no result");   // the run was stopped
}

constexpr std::string_view kWithFinalReads = R"(
  description: "all types under partitions and crashes, with final reads"
  protocol: "crdt"
  options { final_reads: true }
  workload { kind: "objects" operations: 120 keys: 13 attempts: 3 minimum_ok_percent: 20 }
  faults {
    end_ms: 5000
    dose { fault: "partition" slots: 4 }
    dose { fault: "crash" slots: 6 duration_ms { min: 20 max: 500 } }
  }
)";

class FinalReadsTest : public StormTest {
 protected:
  FinalReadsTest() : StormTest(spec(), kWithFinalReads) {}
};

TEST_F(FinalReadsTest, CorrectReplicasPassAndAreCompared) {
  expect_passes(storm(), 30);
  const std::vector<CheckResult> checks = runner.run(storm(), 1).checks;
  EXPECT_EQ(checks.back().name, "FinalReadsAgree");
  EXPECT_GE(checks.back().evaluated, 10u);
}

TEST_F(FinalReadsTest, ClientsSeeDivergenceAndLostUpdates) {
  const Scenario editing = storm({"workload.kind=editing", "workload.keys=1"});
  EXPECT_EQ(broken(with("crdt.text-by-arrival", editing), "FinalReadsAgree", 20), 1u);
  EXPECT_EQ(broken(with("crdt.b12-latest-updates-only", storm()), "ReadsIncludeUpdates", 20), 1u);
}

}  // namespace
}  // namespace seedbed::crdt
