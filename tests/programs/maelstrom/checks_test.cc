// The checks that no wrong solution of an exercise shows to fail.
#include "tests/programs/maelstrom/nodes.h"

namespace seedbed {
namespace {

class Checks : public WithNodes {
 protected:
  // `replies`: by type, a Python expression of the request `r`, a list `log` and a dict `kv`.
  std::string judged(const std::string& workload, const std::string& replies,
                     const std::string& check, const std::string& options = "") {
    cooperative("log, kv = [], {}\nfor kind, reply in dict(" + replies +
                ").items():\n  node.on(kind)(eval('lambda r: ' + reply))");
    scenario(workload);
    const std::string said = said_by(check, options);
    return said.substr(0, said.find(':'));
  }

  // A log that is correct on one node, except that `polled` transforms the pairs `p` of each poll.
  static std::string log_with(const std::string& polled, const std::string& committed = "kv") {
    return R"py(send="log.append(r) or dict(offset=len(log))",
      commit_offsets="kv.update(r['offsets']) or {}",
      poll="dict(msgs={k: (lambda p: )py" +
           polled + R"py()([[i, s['msg']] "
        "for i, s in enumerate(log, 1) if s['key'] == k and i >= o]) "
        "for k, o in r['offsets'].items()})",
      list_committed_offsets="dict(offsets=)py" +
           committed + ")\"";
  }
};

TEST_F(Checks, ALogMayHaveGapsAndShortPolls) {
  EXPECT_EQ(judged("kafka", log_with("p[:2]"), "PollsSkipNothing"), "pass");
  EXPECT_EQ(run().code, 0);
}

TEST_F(Checks, WrongLogsAreCaught) {
  EXPECT_EQ(judged("kafka", log_with("p"), "OffsetsAgree", "--set servers=2 --set workload.keys=1"),
            "violation");
  for (const char* polled : {"p[1:]", "p[::-1]", "p + p", "[]"})
    EXPECT_EQ(judged("kafka", log_with(polled), "PollsSkipNothing"), "violation") << polled;
  EXPECT_EQ(judged("kafka", log_with("[[i, -m] for i, m in p]"), "NothingInvented"), "violation");
  EXPECT_EQ(judged("kafka", log_with("p", "{'1': 999}"), "CommitsAreReal"), "violation");
}

TEST_F(Checks, InventedValuesAreCaught) {
  EXPECT_EQ(judged("g-set", "add='{}', read='dict(value=[-1])'", "NothingInvented"), "violation");
  EXPECT_EQ(judged("cache", "write='{}', read='dict(value=\"x\")'", "NothingInvented"),
            "violation");
  EXPECT_EQ(judged("sessions", "get='dict(step=99)'", "NothingInvented"), "violation");
  EXPECT_EQ(judged("sessions", "put='{}', list='dict(sessions={})'", "ReachesAll"), "violation");
}

TEST_F(Checks, TransactionsAreHeldToTheLevelThatIsNamed) {
  const std::string finds_nothing = "txn='dict(txn=r[\"txn\"])'";
  EXPECT_EQ(judged("txn-list-append", finds_nothing, "Isolated"), "violation");
  const std::string local = R"py(txn="dict(txn=[[f, k, kv.get(k) if f == 'r' else "
    "kv.update({k: v}) or v] for f, k, v in r['txn']])")py";
  EXPECT_EQ(judged("txn-rw-register", local, "Isolated"), "pass");
  EXPECT_EQ(judged("txn-rw-register", local, "Isolated", "--set servers=2"), "violation");
  EXPECT_EQ(judged("txn-rw-register", local, "Isolated",
                   "--set servers=2 --set options.consistency=read-committed"),
            "pass");
}

TEST_F(Checks, OneOfManyLostDepositsIsFollowed) {
  // The node refuses reads until it has acknowledged, and forgotten, many deposits.
  cooperative(R"py(log = []
node.on("deposit")(lambda r: log.append(r) or {})
node.on("read")(lambda r: dict(balance=0) if len(log) > 20 else error(11)))py");
  scenario("deposits");
  const std::string report = run().out, fact = "acknowledges the deposit";
  EXPECT_TRUE(has(report, "deposits, such as seq="));
  EXPECT_TRUE(has(report, fact));
  EXPECT_EQ(report.find(fact), report.rfind(fact)) << report;
}

TEST_F(Checks, SilenceIsNoPass) {
  EXPECT_EQ(judged("echo", "echo='None'", "Progress"), "liveness");
  EXPECT_EQ(judged("pn-counter", "add='{}', read='error(11)'", "AllAnswer"), "liveness");
  EXPECT_EQ(judged("election", "status='dict(term=1, leader=None)'", "LeaderIsAgreed"), "liveness");
}

TEST_F(Checks, OnlyOddDataCatchesANodeThatMishandlesIt) {
  struct Case {
    const char* workload;
    const char* replies;
    const char* check;
  };
  const std::vector<Case> cases{
      {"echo", R"py(echo="dict(echo=r['echo'][:100])")py", "EchoesBack"},
      {"g-set", R"py(add="log.append(r['element']) or {}",
         read="dict(value=[e.upper() if isinstance(e, str) else e for e in log])")py",
       "NothingInvented"},
      {"g-counter", R"py(add="log.append(r['delta']) or {}",
         read="dict(value=sum(log) % 2**32)")py",
       "NoIncrementLost"},
      {"txn-rw-register", R"py(txn="dict(txn=[[f, k, kv.get(str(k).lower()) if f == 'r' else "
         "kv.update({str(k).lower(): v}) or v] for f, k, v in r['txn']])")py",
       "Isolated"}};
  for (const auto& [workload, replies, check] : cases) {
    EXPECT_EQ(judged(workload, replies, check), "pass") << workload;
    EXPECT_EQ(judged(workload, replies, check, "--set workload.odd_data_percent=100"), "violation")
        << workload;
  }
}

TEST_F(Checks, TheBuiltInNodePassesWithOddData) {
  for (const std::string workload : {"echo", "broadcast", "g-set", "g-counter", "pn-counter",
                                     "lin-kv", "txn-list-append", "txn-rw-register", "kafka"}) {
    const Ran ran =
        type("run maelstrom/" + workload +
             " --seed 1 --set workload.odd_data_percent=50 --set workload.operations=60");
    EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  }
}

// Any reply leads to a verdict: no client or check crashes.
TEST_F(Checks, RandomRepliesEndInAVerdict) {
  cooperative(R"(import random
def value(depth=0):
  plain = [None, True, 0, 1, -5, 2**63, 2.5, "", "n1", "v1", "e1", "r"]
  if depth > 2 or random.random() < 0.4: return random.choice(plain)
  parts = [value(depth + 1) for _ in range(random.randrange(3))]
  return random.choice([parts, dict(zip("12", parts))])
FIELDS = """echo id messages value values txn offset offsets msgs balance context step token
  sessions committed completed term leader""".split()
def reply(request):
  if random.random() < 0.1: return error(random.choice([0, 11, 20, value()]))
  body = {name: value() for name in FIELDS if random.random() < 0.9}
  if request["type"] == "txn":
    body["txn"] = [[f, k, value() if f == "r" else v] for f, k, v in request["txn"]]
  return body
for kind in """echo generate broadcast add remove read write cas txn send poll commit_offsets put
  list_committed_offsets deposit get logout list run order status""".split():
  node.on(kind)(reply))");
  for (const auto& row : type("list workloads --json").json()) {
    if (!row.value("meaning", "").starts_with("maelstrom")) continue;
    scenario(row["workload"]);
    const Ran ran = run("--json --set workload.operations=400 --set workload.final_operations=50");
    EXPECT_EQ(ran.code, 1) << row << ran.err;
    for (const auto& value : ran.json().flatten())
      EXPECT_FALSE(has(value.dump(), "exception")) << row;
  }
}

}  // namespace
}  // namespace seedbed
