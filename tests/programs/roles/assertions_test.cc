// Assertions as checks and probes: in reports, hunts, JUnit files and reproducers.
#include <string>

#include "tests/programs/roles/project.h"

namespace seedbed::programs {
namespace {

using Assertions = Project;

// A request whose reply is lost is sent again, and counted twice.
constexpr const char* kCountsTwice = R"(seen = set()
@node.on("count")
def count(request):
    key = (request.src, request["turn"])
    node.always(key not in seen, "counted once", {"client": request.src})
    seen.add(key)
    return {}
@node.on_turn
async def turn(turn):
    while not (await node.rpc("n1", {"type": "count", "turn": turn.number}, 50)).ok: pass)";

TEST_F(Assertions, TheFirstThatFailsNamesTheVerdictAndTheOthersAreListed) {
  write(R"(@node.on_turn
def turn(turn):
    node.always(True, "holds")
    node.always(not turn.final, "a late one")
    if node.id == "c3": node.unreachable("the first one", {"turn": "early"}))");
  const nlohmann::json result = run();
  EXPECT_TRUE(ends(result, "violation", "the first one",
                   R"(c3 (user) reached it at node.py:8: turn="early")"));
  std::string statuses;
  for (const auto& check : result["checks"])
    statuses += check.value("name", "") + "=" + check.value("status", "") + ";";
  EXPECT_TRUE(has(statuses, "holds=pass;"));
  EXPECT_TRUE(has(statuses, "a late one=violation;"));
}

TEST_F(Assertions, TheShrinkerKeepsTheAssertionWithOneTurnAndOneLostMessage) {
  write(kCountsTwice, std::string(kTwoRoles) + "network { loss_permille: 300 }");
  EXPECT_TRUE(ends(run("--record r.repro --trace t.seedtrace"), "violation", "counted once"));
  ASSERT_EQ(seedbed("shrink r.repro --out small.repro --time 1h").code, 0);
  const std::string small = shell.read("small.repro");
  EXPECT_EQ(small.find("choice {"), small.rfind("choice {")) << small;
  const std::string report = seedbed("replay small.repro --details").out;
  EXPECT_TRUE(has(report, "counted once: n1 (store) found it false at node.py:8: client="));
  EXPECT_TRUE(has(report, "count_ok"));
  EXPECT_TRUE(has(report, "fails `counted once`"));
  EXPECT_TRUE(has(report, "1 server, 1 client;"));
  EXPECT_TRUE(ends(seedbed("check t.seedtrace --json").json(), "violation", "counted once"));
}

TEST_F(Assertions, WhatNoRunOfAHuntMeetsIsAGap) {
  write(R"(node.declare("declared and reached")
node.declare("declared only")
node.declare("an invariant", "always")
@node.on_turn
def turn(turn):
    node.always(True, "holds")
    node.reachable("declared and reached")
    node.sometimes(random.random() < 0.02, "rare")
    node.sometimes(False, "impossible"))");
  for (int again = 0; again < 2; ++again) {  // the second hunt has its results from the store
    const Ran hunt =
        seedbed("hunt s.textproto --seeds 15 --workers 1 --store kept --junit j.xml --json");
    EXPECT_EQ(hunt.code, 7);
    const std::string missing = hunt.json()["missing"].dump();
    EXPECT_EQ(hunt.json()["missing"].size(), 3) << missing;
    EXPECT_TRUE(has(missing, "none of 15 runs met sometimes: impossible"));
    EXPECT_TRUE(has(missing, "reachable: declared only"));
    EXPECT_TRUE(has(missing, "always: an invariant"));
    const std::string junit = shell.read("j.xml");
    EXPECT_TRUE(has(junit, R"(name="holds"/>)"));
    EXPECT_TRUE(has(junit, R"(name="sometimes: rare"/>)"));
    EXPECT_TRUE(has(junit, R"(name="sometimes: impossible"> <skipped)"));
  }
}

TEST_F(Assertions, AScenarioCanDemandOneThatIsNeverReached) {
  write("node.on_turn(lambda turn: node.always(True, 'holds'))",
        std::string(kTwoRoles) + "expect { campaign_probe: 'reachable: recovery' }");
  const Ran hunt = seedbed("hunt s.textproto --seeds 2 --workers 1");
  EXPECT_EQ(hunt.code, 7);
  EXPECT_EQ(hunt.err.find("warning"), std::string::npos) << hunt.err;
}

TEST_F(Assertions, ANameStaysTextInFilesAndStores) {
  write(R"(@node.on_turn
def turn(turn):
    node.always(False, "../<a>, \"b\"\n'é\x1b" + "x" * 300)
    node.always(False, "second, with a comma"))");
  for (int again = 0; again < 2; ++again) {
    EXPECT_EQ(seedbed("hunt s.textproto --seeds 1 --store kept --junit j.xml --record out").code,
              1);
    const Ran failed = shell.run(
        "python3 -c \"import xml.etree.ElementTree as E; "
        "print(*(c.get('name')[:20] for c in E.parse('j.xml').iter('testcase') "
        "if c.find('failure') is not None), sep='|')\"");
    EXPECT_EQ(failed.out, "../<a>, \"b\" 'é xxxxx|second, with a comma\n") << failed.err;
  }
  EXPECT_EQ(seedbed("replay out/*.repro").code, 1);
}

}  // namespace
}  // namespace seedbed::programs
