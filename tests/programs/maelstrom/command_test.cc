// `seedbed maelstrom test`: its flags, files, figures and exit codes.
#include <string>
#include <vector>

#include "tests/pattern/pattern.h"
#include "tests/programs/maelstrom/nodes.h"
#include "tests/programs/maelstrom/sample_nodes.h"

namespace seedbed {
namespace {

class MaelstromTest : public WithNodes {
 protected:
  // Later flags replace earlier ones.
  Ran test(const std::string& workload, const std::string& code, const std::string& flags = "") {
    plain(code);
    return type(
        "maelstrom test --bin node.py --node-count 1 --time-limit 5 --rate 20 --seed 1 -w " +
        workload + " " + flags);
  }
  std::string stored(const std::string& file) const { return shell.read("store/latest/" + file); }
  // The number that the first group of `pattern` matches in results.edn.
  double figure(const std::string& pattern) const {
    const std::string results = stored("results.edn");
    RegexMatch found;
    EXPECT_TRUE(Regex(pattern).search(results, &found)) << results;
    return found.groups.empty() ? -1 : std::stod(found[1]);
  }
};

// Passes each message on to its neighbours, once.
const std::string kFloodingNode = kSetNode + R"(
def broadcast(b):
  if b["message"] not in log:
    log.append(b["message"])
    for peer in set(kv["topology"][me]) - {m["src"]}:
      send(peer, type="broadcast", message=b["message"])
  return {} if "msg_id" in b else None
)";

TEST_F(MaelstromTest, CorrectNodesAreValidAndWrongOnesInvalid) {
  struct Case {
    std::string workload;
    std::string right;
    std::string bug;
    std::string finding;
  };
  const std::string stale = "def found(key): return kv.get(key) if key % 2 else None";
  const std::vector<Case> cases{
      {"echo", "", R"(def echo(b): return {"echo": b["echo"][:-1]})", "was echoed as"},
      {"unique-ids", R"(def generate(b): return {"id": m["id"]})",
       R"(def generate(b): return {"id": m["id"] % 7})", "was given out"},
      {"broadcast", kSetNode, R"(def read(b): return {"messages": log[1:]})", "are lost"},
      {"g-set", kSetNode, R"(def read(b): return {"value": log[-9:]})", "are lost"},
      {"g-counter", kCounterNode, R"(def read(b): return {"value": len(log)})", "in the end"},
      {"pn-counter", kCounterNode, R"(def read(b): return {"value": sum(map(abs, log))})",
       "in the end"},
      {"lin-kv --concurrency 2n", kRegisterNode, "def cas(b): return {}", "not linearizable"},
      {"txn-list-append", kTxnNode, stale, "not strict-serializable"},
      {"txn-rw-register", kTxnNode, stale, "not strict-serializable"},
      {"kafka --rate 200", kLogNode, "def first_offset(key, asked): return 0",
       "nonmonotonic-poll"}};
  for (const auto& [workload, right, bug, finding] : cases) {
    const Ran valid = test(workload, right);
    EXPECT_EQ(valid.code, 0) << valid.out << valid.err;
    EXPECT_TRUE(valid.out.ends_with("\nEverything looks good!\n"));
    const Ran invalid = test(workload, right + "\n" + bug);
    EXPECT_EQ(invalid.code, 1) << invalid.out << invalid.err;
    EXPECT_TRUE(has(invalid.out, finding));
    EXPECT_TRUE(invalid.out.ends_with("\nAnalysis invalid!\n"));
  }
}

TEST_F(MaelstromTest, LogsMustRiseAndBePolledToTheirEnd) {
  EXPECT_TRUE(has(test("kafka", kFallingOffsets).out, "nonmonotonic-send"));
  EXPECT_TRUE(has(test("kafka", kLogNode + R"(def poll(b): return {"msgs": {}})").out, ":unseen"));
}

TEST_F(MaelstromTest, WhatElleDoesNotJudgeIsOnlyNoted) {
  const Ran zero = test("txn-rw-register", kTxnNode + "def found(key): return kv.get(key, 0)");
  EXPECT_EQ(zero.code, 0);
  EXPECT_TRUE(has(zero.out, "reads return 0 instead of null"));
  const std::string two = "--node-count 2 --consistency-models ";
  EXPECT_EQ(test("txn-rw-register", kTxnNode, two + "read-uncommitted,read-committed").code, 0);
  EXPECT_EQ(test("txn-rw-register", kTxnNode, two + "read-committed,strict-serializable").code, 1);
}

TEST_F(MaelstromTest, NodesGetMaelstromsNamesEnvelopeAndArguments) {
  const std::string logs = "def init(b): return print(m, sys.argv[1:], file=sys.stderr) or {}";
  const Ran ran = test("echo", logs, "--node-count 2 --log-stderr 'a \"b' -- --c");
  EXPECT_TRUE(has(ran.out, "n0 stderr: {"));
  EXPECT_EQ(stored("node-logs/n1.log"),
            "{'body': {'msg_id': 1, 'node_id': 'n1', 'node_ids': ['n0', 'n1'], 'type': 'init'}, "
            "'dest': 'n1', 'id': 1, 'src': 'c1'} ['a \"b', '--c']\n");
  EXPECT_EQ(type("maelstrom test -w echo --bin=node.py --rate=0 --nodes a,b -n z --no-ssh").code,
            0);
  EXPECT_TRUE(has(stored("node-logs/z.log"), "['a', 'b', 'z']"));
}

TEST_F(MaelstromTest, TheDefaultsAreFiveNodesAndFiveOperationsASecondForAMinute) {
  plain("");
  EXPECT_EQ(type("maelstrom test -w echo --bin node.py --seed 1").code, 0);
  EXPECT_EQ(shell.run("ls store/latest/node-logs | xargs").out,
            "n1.log n2.log n3.log n4.log n5.log\n");
  EXPECT_NEAR(figure(R"(:stats \{:count (\d+))"), 300, 30);
}

TEST_F(MaelstromTest, MessagesAndLatenciesFollowTheTopology) {
  const std::string flags = "--node-count 4 --rate 100 --latency 100 --topology ";
  const std::string largest = R"(:stable-latencies \{[^}]* 1 (\d+)\})";
  EXPECT_EQ(test("broadcast", kFloodingNode, flags + "line").code, 0);
  const double sent = figure(R"(:servers \{:send-count (\d+))");
  EXPECT_EQ(sent, 3 * figure(R"(:attempt-count (\d+))"));
  EXPECT_NEAR(figure(R"(:servers \{[^}]*:msgs-per-op ([\d.]+))"),
              sent / figure(R"(:stats \{:count (\d+))"), 1e-5);
  EXPECT_NEAR(figure(largest), 295, 10);
  EXPECT_EQ(figure(R"(:ok-latencies \{[^}]* 1 (\d+)\})"), 0);
  test("broadcast", kFloodingNode, flags + "tree3");
  EXPECT_NEAR(figure(largest), 195, 10);
  test("broadcast", kFloodingNode, flags + "line --node-count 2 --latency-dist uniform");
  EXPECT_NEAR(figure(largest), 180, 22);
  test("broadcast", kFloodingNode, flags + "line --node-count 2 --latency-dist exponential");
  EXPECT_GT(figure(largest), 300);
}

TEST_F(MaelstromTest, PartitionsLoseMessagesAndKillsLoseMemory) {
  const std::string flags = "--node-count 3 --nemesis-interval 0.5 --nemesis ";
  EXPECT_EQ(test("broadcast", kFloodingNode, flags + "partition").code, 1);
  EXPECT_TRUE(has(stored("history.edn"), ":process :nemesis, :f :start-partition"));
  EXPECT_LT(figure(R"(:servers \{[^}]*:recv-count (\d+))"),
            figure(R"(:servers \{:send-count (\d+))"));
  EXPECT_EQ(test("broadcast", kFloodingNode, flags + "pause").code, 0);
  EXPECT_GT(figure(R"(:ok-latencies \{[^}]* 1 (\d+)\})"), 100);
  EXPECT_EQ(
      test("g-counter", kCounterNode, "--nemesis kill --nemesis-interval 1 --time-limit 30").code,
      1);
}

TEST_F(MaelstromTest, MessagesThatCirculateOnlyQueueAndThoseThatMultiplyAreInvalid) {
  const auto passing_on = [](const std::string& copies, const std::string& condition) {
    return "def init(b): return [send(me, type='ball', n=0) for _ in range(20)] and {}\n"
           "def ball(b):\n  if " +
           condition + ": [send(me, type='ball', n=b['n'] + 1) for _ in range(" + copies + ")]";
  };
  EXPECT_EQ(test("echo", passing_on("1", "b['n'] < 50"), "--time-limit 1").code, 0);
  EXPECT_NEAR(figure(R"(:ok-latencies \{[^}]* 1 (\d+)\})"), 4, 1);
  const Ran storm = test("echo", passing_on("50", "True"));
  EXPECT_EQ(storm.code, 1);
  EXPECT_TRUE(has(storm.out, "messages multiply without end"));
}

TEST_F(MaelstromTest, TenThousandRequestsToAServiceFitIntoOneOperation) {
  const Ran ran = test("echo", R"(
def echo(b):
  log.append((m["src"], b))
  send("lin-tso", type="ts", msg_id=0)
def ts_ok(b):
  if b["ts"] < 10000: return send("lin-tso", type="ts", msg_id=0)
  client, asked = log.pop()
  send(client, type="echo_ok", in_reply_to=asked["msg_id"], echo=asked["echo"])
)",
                       "--time-limit 1");
  EXPECT_EQ(ran.code, 0) << ran.out;
}

TEST_F(MaelstromTest, AvailabilityIsSuccessesOverInvocations) {
  const std::string flaky =
      R"(def generate(b): return {"id": m["id"]} if b["msg_id"] % 4 else error(11))";
  EXPECT_EQ(test("unique-ids", flaky, "--availability 0.7").code, 0);
  EXPECT_NEAR(figure(R"(:ok-fraction ([\d.]+))"), 0.75, 0.01);
  EXPECT_EQ(test("unique-ids", flaky, "--availability total").code, 1);
}

TEST_F(MaelstromTest, RepliesAndMessagesAreHeldToMaelstromsSchemas) {
  const Ran extra = test("broadcast", kSetNode + R"(def broadcast(b): return {"message": 1})");
  EXPECT_EQ(extra.code, 1);
  EXPECT_TRUE(has(extra.out, R"(expected: no field "message")"));
  const Ran astray = test("echo", R"(def echo(b): send("n9", type="hi"))");
  EXPECT_EQ(astray.code, 1);
  EXPECT_TRUE(has(astray.out, R"(to "n9", which is not a node)"));
  EXPECT_EQ(
      test("echo", R"(def echo(b): return send("c0", type="hi") or {"echo": b["echo"]})").code, 0);
}

TEST_F(MaelstromTest, ExitCodesAreMaelstroms) {
  EXPECT_EQ(test("g-set", kSetNode, "--rate 0").code, 2);
  for (const char* flags : {"--rate -1", "--nemesis flood", "--topology ring", "--what", "-w bank",
                            "--concurrency n", "--time-limit 0", "--set servers=2"}) {
    EXPECT_EQ(test("echo", "", flags).code, 254) << flags;
  }
  EXPECT_EQ(type("maelstrom test").code, 254);
  EXPECT_EQ(type("maelstrom serve").code, 254);
  EXPECT_EQ(type("maelstrom test -h").code, 0);
  EXPECT_EQ(test("echo", "", "--bin ./missing").code, 255);
  EXPECT_EQ(test("lin-kv", kRegisterNode).code, 255);
  EXPECT_EQ(test("echo", "def init(b): return error(11)").code, 255);
  EXPECT_EQ(test("broadcast", "def topology(b): pass").code, 255);
  EXPECT_EQ(test("echo", "def echo(b): sys.exit('no more')").code, 255);
  EXPECT_EQ(stored("node-logs/n0.log"), "no more\n");
}

TEST_F(MaelstromTest, ASeedRepeatsAlsoThroughALinkNamedMaelstrom) {
  test("kafka", kLogNode);
  const std::string first = stored("results.edn") + stored("history.edn");
  const Ran ran = shell.run("ln -s " + program("seedbed") +
                            " maelstrom && ./maelstrom test -w kafka --bin node.py --node-count 1 "
                            "--time-limit 5 --rate 20 --seeds 2");
  EXPECT_TRUE(has(ran.out, "seed 1: valid"));
  EXPECT_TRUE(has(ran.out, "reproduce: ./maelstrom test --seed 2 -w kafka"));
  EXPECT_NE(stored("results.edn") + stored("history.edn"), first);
  EXPECT_EQ(shell.run("cd $(ls -d store/kafka/2* | sed -n 2p); cat results.edn history.edn").out,
            first);
}

TEST_F(MaelstromTest, CheckReadsTheStoredHistory) {
  test("lin-kv", kRegisterNode + "def cas(b): return {}", "--concurrency 2n");
  EXPECT_EQ(type("check store/latest/history.edn").code, 1);
  test("txn-list-append", kTxnNode, "--nemesis partition");
  EXPECT_EQ(type("check store/latest/history.edn").code, 0);
  test("kafka", kLogNode, "--rate 100");
  EXPECT_EQ(type("check store/latest/history.edn").code, 0);
}

TEST_F(MaelstromTest, AFolderNamedLatestIsLeftAlone) {
  shell.run("mkdir -p store/latest && echo mine >store/latest/notes");
  const Ran ran = test("echo", "");
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(has(ran.err, "store/latest is not a link"));
  EXPECT_EQ(stored("notes"), "mine\n");
  EXPECT_TRUE(has(shell.read("store/echo/latest/results.edn"), ":valid? true"));
}

}  // namespace
}  // namespace seedbed
