// The built-in checks of recorded operations.
#include <string>

#include "sim/core/hash.h"
#include "sim/programs/records/values.h"
#include "tests/programs/roles/project.h"

namespace seedbed::programs {
namespace {

class RecordedHistory : public Project {
 protected:
  // Each line of `script` runs 10 ms after the one before, at the client that it names first.
  nlohmann::json judge(const std::string& history, const std::string& script) {
    write("script = '''" + script + R"('''
def do(f, value=None, key=None): return node.invoke(f, value, key)
async def play():
    for line in script.strip().splitlines():
        await node.sleep(10)
        if line.split()[0] == node.id: exec(line.split(None, 1)[1])
    node.observe("played", None)
node.spawn(play()))",
          std::string(kTwoRoles) + "history { " + history + " }");
    return run();
  }
};

TEST_F(RecordedHistory, AStaleReadIsNotLinearizableButSequential) {
  const std::string script =
      "c2 do('write', 1, 'x').ok()\nc2 do('write', 2, 'x').ok()\n"
      "c3 do('read', None, 'x').ok(1)";
  EXPECT_TRUE(ends(judge("", script), "violation", "Linearizable", "by c3"));
  const std::string report = seedbed("run s.textproto --seed 1").out;
  EXPECT_TRUE(has(report, R"(c2: write(x,"2") completed)"));
  EXPECT_TRUE(has(report, R"(Should be: "2")"));
  EXPECT_TRUE(ends(judge("consistency: 'sequential'", script), "pass"));
  EXPECT_TRUE(ends(judge("consistency: 'sequential'", script + "\nc2 do('read', None, 'x').ok(1)"),
                   "violation", "Sequential"));
}

TEST_F(RecordedHistory, AnUnknownOperationMayHappenAndAFailedOneMayNot) {
  const std::string read = "\nc3 do('read').ok([1, 2])";
  EXPECT_TRUE(ends(judge("model: 'register'",
                         "c2 do('write', 0).ok()\nc2 do('write', 1).unknown()\n"
                         "c3 do('read').ok(0)\nc3 do('read').ok(1)"),
                   "pass"));
  EXPECT_TRUE(ends(judge("", "c2 do('add', 1).ok()\nc2 do('add', 2)" + read), "pass"));
  EXPECT_TRUE(ends(judge("", "c2 do('add', 1).ok()\nc2 do('add', 2).fail()" + read), "violation",
                   "Linearizable"));
}

TEST_F(RecordedHistory, KeysAreObjectsOfTheirOwnAndStartAsTheScenarioSays) {
  const std::string script = "c2 do('cas', [0, 5], 'x').ok()\nc3 do('read', None, 'y').ok(0)";
  EXPECT_TRUE(ends(judge("initial: '0'", script), "pass"));
  EXPECT_TRUE(ends(judge("", script), "violation", "Linearizable"));
  EXPECT_TRUE(ends(judge("", "c2 do('write', 1).ok()\nc3 do('read').ok(None)"), "violation",
                   "Linearizable"));
}

TEST_F(RecordedHistory, TheModelDecidesAboutTheOrderOfAQueue) {
  const std::string script =
      "c2 do('enqueue', 'a').ok()\nc2 do('enqueue', 'b').ok()\n"
      "c3 do('drain').ok(['b', 'a'])";
  EXPECT_TRUE(ends(judge("", script), "violation", "Linearizable"));
  EXPECT_TRUE(has(seedbed("run s.textproto --seed 1").out, R"(c3: dequeue() returned "b")"));
  EXPECT_TRUE(ends(judge("model: 'unordered-queue'", script), "pass"));
}

TEST_F(RecordedHistory, WriteSkewKeepsSnapshotIsolationAndNoMore) {
  const std::string script =
      "c2 do('txn', [['r', 'x', None], ['w', 'y', 1]]).ok()\n"
      "c3 do('txn', [['r', 'y', None], ['w', 'x', 1]]).ok()";
  EXPECT_TRUE(ends(judge("consistency: 'snapshot-isolation'", script), "pass"));
  EXPECT_TRUE(ends(judge("consistency: 'serializable'", script), "violation", "Isolated"));
  EXPECT_TRUE(ends(judge("", script), "violation", "Isolated"));
}

TEST_F(RecordedHistory, WhatNoModelKnowsIsNeverAPass) {
  const std::string write = "c2 do('write', 1, 'x').ok()\n";
  EXPECT_TRUE(ends(judge("model: 'register'", write + "c3 do('claim', 1, 'y').ok()"),
                   "inconclusive", "Linearizable", "does not know this operation: claim(y, 1)"));
  EXPECT_TRUE(
      ends(judge("", "c3 do('claim').ok()"), "inconclusive", "Linearizable", "no built-in"));
  EXPECT_TRUE(ends(judge("", write + "c3 do('cas', 5).ok()"), "inconclusive", "Linearizable",
                   "c3 (user) recorded cas 5"));
  EXPECT_TRUE(ends(judge("consistency: 'serializable'", write), "inconclusive", "Isolated"));
  EXPECT_TRUE(ends(judge("", "c2 pass"), "inconclusive", "Linearizable"));
}

TEST_F(RecordedHistory, ArbitraryOperationsGetAVerdict) {
  const std::string code = R"(
def anything(depth=0):
    if depth < 3 and random.random() < 0.4:
        items = [anything(depth + 1) for _ in range(random.randrange(4))]
        return items if random.random() < 0.8 else dict(zip(["from", "to", "amount"], items))
    return random.choice([None, 0, 1, -1, 2**70, 1.5, True, "", "r", "w", "append", "nil", "\0\""])
families = [["read", "write", "cas"], ["get", "put", "append", "delete"], ["add", "read", "remove"],
            ["enqueue", "dequeue", "drain"], ["txn"], ["transfer", "read"], ["lock", "unlock"],
            ["increment", "read"], ["send", "poll", "generate", "init", "order", "withdraw"]]
family = random.choice(families)
@node.on_turn
def turn(turn):
    op = node.invoke(random.choice(family), anything(), random.choice([None, None, anything()]))
    random.choice([op.ok, op.ok, op.fail, op.unknown])(anything()))";
  write(code,
        "role { name: 'store' } role { name: 'user' client: true } history { } "
        "workload { operations: 3 final_operations: 1 } expect { accept: 'violation' } "
        "draw { field: 'history.consistency' value: ['', 'sequential', 'serializable'] }");
  const Ran hunt = seedbed("hunt s.textproto --seeds 300 --workers 1 --json");
  const nlohmann::json verdicts = hunt.json()["verdicts"];
  uint64_t judged = 0;
  for (const char* name : {"pass", "violation", "inconclusive", "liveness"})
    judged += verdicts.value(name, 0);
  EXPECT_EQ(judged, 300) << verdicts;
  EXPECT_GT(verdicts.value("pass", 0), 0);
  for (const char* check : {":\"exception\"", ":\"assertion\""})
    EXPECT_EQ(hunt.out.find(check), std::string::npos) << hunt.out;
}

TEST(RecordedValues, ReadBackAsTheyWere) {
  const std::string alphabet = R"(01"[]{},: nul\a-)";
  for (uint64_t seed = 0; seed < 20'000; ++seed) {
    std::string text;
    for (uint64_t i = 0; i < seed % 7; ++i) text += alphabet[mix(seed, i) % alphabet.size()];
    for (const Json& value : {Json(text), value_from(text), Json::array({text, nullptr})})
      ASSERT_EQ(value_from(text_of(value)), value) << text;
  }
  EXPECT_EQ(text_of("x"), "x");
  EXPECT_EQ(text_of("5"), "\"5\"");
}

}  // namespace
}  // namespace seedbed::programs
