// The workloads of scenarios accept what Maelstrom accepts, and catch what it catches.
#include <string>

#include "tests/programs/maelstrom/nodes.h"
#include "tests/programs/maelstrom/sample_nodes.h"

namespace seedbed {
namespace {

class Strictness : public WithNodes {
 protected:
  // "pass", or the verdict with its reason.
  std::string verdict(const std::string& workload, const std::string& code,
                      const std::string& options = "") {
    plain(code);
    scenario(workload);
    const nlohmann::json result = run("--json " + options).json();
    const std::string word = result.value("verdict", "");
    return word == "pass" ? word : word + ": " + result.value("reason", "");
  }
};

TEST_F(Strictness, NamesFromZeroAndTheBareEnvelopeAreOptions) {
  const std::string strict = R"(
def init(b):
  assert sorted(m) == ["body", "dest", "id", "src"] and "sim" not in b and nodes == ["n0"]
  return {})";
  const std::string names = " --set options.names_from_n0=true";
  const std::string bare = " --set options.bare_envelope=true";
  EXPECT_EQ(verdict("echo", strict, names + bare), "pass");
  EXPECT_TRUE(has(verdict("echo", strict, names), "violation: n0 exited"));
  EXPECT_TRUE(has(verdict("echo", strict, bare), "violation: n1 exited"));
  EXPECT_TRUE(has(run(names).out, "n0"));
  EXPECT_FALSE(has(run(names).out, "n1 "));
}

TEST_F(Strictness, AReplyToInitMayRepeatItsBody) {
  EXPECT_EQ(verdict("echo", R"(def init(b): return {**b, "type": "init_ok"})"), "pass");
}

TEST_F(Strictness, NullIsAnEmptyList) {
  EXPECT_EQ(verdict("g-set", kSetNode + R"(def read(b): return {"value": log or None})",
                    "--set options.read_percent=90"),
            "pass");
}

TEST_F(Strictness, WideIdsAreNotRounded) {
  EXPECT_EQ(
      verdict("unique-ids", R"(def generate(b): return log.append(0) or {"id": 2**64 + len(log)})"),
      "pass");
}

TEST_F(Strictness, ServicesIgnoreInReplyTo) {
  EXPECT_EQ(verdict("unique-ids", R"(
def generate(b):
  log.append(m)
  send("lin-tso", type="ts", msg_id=len(log), in_reply_to=0)
def ts_ok(b):
  asked = log[b["in_reply_to"] - 1]
  send(asked["src"], type="generate_ok", in_reply_to=asked["body"]["msg_id"], id=b["ts"]))"),
            "pass");
}

TEST_F(Strictness, StrayMessagesAndError10MatterOnlyIfNothingIsServed) {
  EXPECT_EQ(verdict("echo", R"(
def echo(b):
  send(m["src"], type="hello")
  return error(10) if b["msg_id"] % 3 == 0 else {"echo": b["echo"]})"),
            "pass");
  EXPECT_TRUE(has(verdict("echo", "def echo(b): return error(10)"), "violation: n1 answered echo"));
  EXPECT_TRUE(
      has(verdict("echo", R"(def echo(b): send(m["src"], type="echo_ok"))"), "answers none"));
}

TEST_F(Strictness, TopologyMustBeAcknowledged) {
  EXPECT_TRUE(has(verdict("broadcast", kSetNode + "def topology(b): return error(10)"),
                  "violation: n1 answered topology"));
  EXPECT_TRUE(has(verdict("broadcast", kSetNode + "def topology(b): kv.update(topology=1)",
                          "--set faults.end_ms=12000"),
                  "violation: n1 never answered topology"));
}

TEST_F(Strictness, SetsGetZeroAndRepeatedElements) {
  EXPECT_TRUE(has(verdict("broadcast", kSetNode + R"(
def broadcast(b): return b["message"] and log.append(b["message"]) or {})"),
                  "acknowledged message 0"));
  EXPECT_TRUE(has(verdict("g-set", kSetNode + R"(
def read(b): return {"value": [e for e in log if log.count(e) % 2]})"),
                  "still lacks it"));
}

TEST_F(Strictness, ASetKeepsAnElementThatWasReadButNeverAcknowledged) {
  EXPECT_TRUE(has(verdict("g-set", kSetNode + R"(
def add(b): return log.append(b["element"]) or (error(13) if b["element"] == 0 else {})
def read(b):
  found = sorted(set(log))
  log[:] = [e for e in log if e != 0]
  return {"value": found})"),
                  "violation: n1 returned element 0"));
}

TEST_F(Strictness, ACounterCannotApplyHalfOfAnUnknownAddition) {
  const auto applying = [](const std::string& part) {
    return kCounterNode + R"(
def add(b):
  if b["delta"] != 4 or kv: return log.append(b["delta"]) or {}
  kv["failed"] = log.append()" +
           part + R"()
  return error(13))";
  };
  EXPECT_EQ(verdict("g-counter", applying("4")), "pass");
  EXPECT_TRUE(has(verdict("g-counter", applying("2")), "no choice of the additions gives"));
}

TEST_F(Strictness, EachTypeOfRequestMustSucceedOnce) {
  plain(kRegisterNode + "def cas(b): return error(13)");
  scenario("lin-kv");
  EXPECT_TRUE(has(said_by("EachTypeServed"), "inconclusive: no cas request succeeded"));
}

TEST_F(Strictness, AListIsReadAsAListAndAnUnwrittenRegisterMayBeZero) {
  EXPECT_TRUE(has(verdict("txn-list-append", kTxnNode + R"(
def found(key): return kv[key][0] if len(kv.get(key, [])) == 1 else kv.get(key))"),
                  "violation: n1 answered txn"));
  EXPECT_EQ(verdict("txn-rw-register", kTxnNode + "def found(key): return kv.get(key, 0)"), "pass");
}

TEST_F(Strictness, WrongOffsetsOfLogsAreCaught) {
  EXPECT_TRUE(
      has(verdict("kafka", kLogNode + "def first_offset(key, asked): return max(asked.values())"),
          "out of a poll"));
  EXPECT_TRUE(has(verdict("kafka", kFallingOffsets, "--set clients=1 --set workload.keys=1"),
                  "for its next message"));
  EXPECT_TRUE(
      has(verdict("kafka", kLogNode + "def next_offset(key): return len(kv.get(key, {})) - 1"),
          "at offset -1"));
}

TEST_F(Strictness, APollMayReturnOneMessageOfOneLog) {
  EXPECT_EQ(verdict("kafka", kLogNode + R"(
whole_poll = poll
def poll(b):
  return {"msgs": dict([(k, p[:1]) for k, p in whole_poll(b)["msgs"].items() if p][:1])})"),
            "pass");
}

TEST_F(Strictness, AConsumerMayResumeAfterTheCommittedOffset) {
  EXPECT_EQ(verdict("kafka", kLogNode + R"(
committed = {}
def commit_offsets(b): return committed.update(b["offsets"]) or {}
def list_committed_offsets(b):
  return {"offsets": {k: committed.get(k, -2) + 1 for k in b["keys"]}})"),
            "pass");
}

}  // namespace
}  // namespace seedbed
