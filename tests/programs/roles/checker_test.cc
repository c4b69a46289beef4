// Checkers of the user's own.
#include <string>
#include <utility>

#include "tests/programs/roles/project.h"

namespace seedbed::programs {
namespace {

class UsersChecker : public Project {
 protected:
  // `code` can use `run`, which is its input.
  void checker(const std::string& code, const std::string& more = "") {
    shell.write("check.py", "import json, os, sys\nrun = json.load(sys.stdin)\n" + code);
    write(R"(@node.on_turn
def turn(turn):
    node.invoke("put", {"big": 2**70, "text": "5"}, "k").ok()
    node.invoke("get").ok(None)
    if turn.final: node.observe("sees", [node.id]))",
          kTwoRoles + ("checker { command: 'python3 -S check.py' } " + more));
  }
};

TEST_F(UsersChecker, ReadsWhatWasRecordedAndTheFaults) {
  checker("json.dump(run, open('input.json', 'w'))\nprint('{\"findings\": []}')");
  EXPECT_TRUE(ends(run("--set 'faults.dose[crash].odds_percent=100' "
                       "--set options.supervision.shared_path=input.json"),
                   "pass"));
  const auto input = nlohmann::json::parse(shell.read("input.json"));
  EXPECT_EQ(input["roles"].dump(), R"({"store":["n1"],"user":["c2","c3"]})");
  EXPECT_EQ(input["completed"], true);
  const nlohmann::json& put = input["history"][0];
  EXPECT_TRUE(has(shell.read("input.json"), R"({"big": 1180591620717411303424, "text": "5"})"));
  EXPECT_EQ(put["key"], "k");
  EXPECT_EQ(put["outcome"], "ok");
  EXPECT_EQ(put["result"], put["value"]);
  EXPECT_LT(put["event"], put["end_event"]);
  EXPECT_EQ(input["history"][1]["result"], nullptr);
  EXPECT_EQ(input["observations"][0]["value"][0], input["observations"][0]["node"]);
  EXPECT_EQ(input["observations"][0]["ms"], 7000);
  EXPECT_EQ(input["faults"][0]["fault"], "crash");
  EXPECT_EQ(input["faults"][0]["node"], "n1");
  EXPECT_LT(input["faults"][0]["ms"], input["faults"][0]["end_ms"]);
}

TEST_F(UsersChecker, AFindingIsACheckWithItsFactsAlsoInARecordedTrace) {
  checker(R"(seen = {o["node"]: o["event"] for o in run["observations"]}
found = [{"check": "all agree", "message": "c2 and c3 differ", "events": list(seen.values())}]
checked = {"all agree": 2, "other": 1}
print(json.dumps({"checked": checked, "findings": found * (len(seen) > 1)}, indent=1)))");
  const std::string report = seedbed("run s.textproto --seed 1 --trace t.seedtrace").out;
  EXPECT_TRUE(has(report, "all agree: c2 and c3 differ"));
  EXPECT_TRUE(has(report, R"(c3: observes sees ["c3"])"));
  EXPECT_TRUE(ends(seedbed("check t.seedtrace --json").json(), "violation", "all agree"));
  EXPECT_TRUE(ends(run("--set 'role[user].count=1'"), "pass"));
}

TEST_F(UsersChecker, ItRunsBesideSupervisedNodes) {
  checker(R"(print('{"findings": []}'))");
  EXPECT_TRUE(ends(run("--level supervised"), "pass"));
}

TEST_F(UsersChecker, ACheckThatExaminedNothingIsInconclusive) {
  checker(R"(print('{"checked": {"idle": 0}, "findings": []}'))");
  EXPECT_TRUE(ends(run(), "inconclusive", "idle"));
}

TEST_F(UsersChecker, OneThatMisbehavesIsNamedAndNeverPasses) {
  for (const auto& [code, cause] : {
           std::pair("1 / 0", "exited with status 1; its stderr: Traceback"),
           {"os.abort()", "was killed by signal 6"},
           {"print('{\"findings\": []}'); sys.exit(3)", "exited with status 3"},
           {"", "printed nothing"},
           {"print('all is well')", "printed \"all is well"},
           {"print('{}')", "printed \"{}"},
           {"print('{\"findings\": [7]}')", "printed a malformed finding"},
           {"print('{\"findings\": [], \"checked\": {\"a\": -1}}')", "as a count"},
           {"print('{\"findings\": [{\"message\": \"m\", \"events\": [0]}]}')",
            "cited the event 0"},
           {"while True: print('x' * 9999)", "printed more than 16 MiB"},
       }) {
    checker(code);
    const nlohmann::json result = run();
    EXPECT_TRUE(ends(result, "violation", "CheckerRuns", cause));
    EXPECT_TRUE(has(result["reason"], "the checker `python3 -S check.py`"));
  }
}

TEST_F(UsersChecker, OneThatHangsIsEnded) {
  checker("import time; time.sleep(1000)");
  EXPECT_TRUE(
      ends(run("--set options.step_limit_ms=1500"), "violation", "CheckerRuns", "hung for"));
}

TEST_F(UsersChecker, ItCanJudgeABuiltInWorkload) {
  shell.write("check.py", R"(import json, sys
ok = [op for op in json.load(sys.stdin)["history"] if op["outcome"] == "ok" and op["value"]]
print(json.dumps({"findings": [{"message": "there was " + ok[0]["f"]}]})))");
  write("node.on('echo')(lambda request: {'echo': request['echo']})",
        "workload { kind: 'echo' operations: 6 } checker { command: 'python3 -S check.py' }");
  EXPECT_TRUE(ends(run(), "violation", "Checker", "there was echo"));
}

TEST_F(UsersChecker, AHuntStartsOverWhenTheCheckerHasChanged) {
  const auto hunt = [&] {
    return seedbed("hunt s.textproto --seeds 2 --store kept --set expect.gap=no_contact").code;
  };
  checker("print('{\"findings\": []}')");
  EXPECT_EQ(hunt(), 0);
  checker("print('{\"findings\": [{\"message\": \"new\"}]}')");
  EXPECT_EQ(hunt(), 1);
}

}  // namespace
}  // namespace seedbed::programs
