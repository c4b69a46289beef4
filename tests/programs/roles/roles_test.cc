// Scenarios with roles, and the turns of their clients.
#include <string>
#include <tuple>
#include <utility>

#include "tests/programs/roles/project.h"

namespace seedbed::programs {
namespace {

using Roles = Project;

constexpr const char* kPings = R"(
node.on("ping")(lambda request: {})
@node.on_turn
async def turn(turn):
    op = node.invoke("ping")
    op.ok() if (await node.rpc("n1", {"type": "ping"}, 100)).ok else op.unknown()
    node.always(True, "fine"))";

TEST_F(Roles, EachNodeLearnsItsRoleAndThoseOfTheOthers) {
  write(R"(node.always(node.ids == ["n1", "n2", "n3"], "servers")
node.always(node.roles == {"a": ["n1"], "b": ["n2", "n3"], "user": ["c4"]}, "roles", node.roles)
node.always(node.id in node.roles[node.role], "role"))",
        "role { name: 'a' } role { name: 'user' client: true } role { name: 'b' count: 2 }");
  EXPECT_TRUE(ends(run(), "pass"));
  EXPECT_TRUE(ends(run("--set 'role[user].count=2'"), "violation", "roles", R"("c4","c5")"));
}

TEST_F(Roles, ServersNeedNoClients) {
  write("node.always(True, 'starts')",
        "role { name: 'peer' } swarm_all: true draw { field: 'role[peer].count' min: 1 max: 3 } "
        "faults { dose { fault: 'client_crash' } }");
  const Ran hunt = seedbed("hunt s.textproto --seeds 60 --workers 1 --json");
  EXPECT_EQ(hunt.json()["verdicts"]["pass"], 60) << hunt.out;
}

TEST_F(Roles, ARoleWithItsOwnCommandStartsBesideTheScenarioWhateverTheTypedCommand) {
  write(kPings);
  shell.write(
      "test/s.textproto",
      "role { name: 'store' } role { name: 'user' client: true command: 'python3 user.py' }");
  shell.run("cp seedbed.py test && cp node.py test/user.py");
  EXPECT_TRUE(has(seedbed("run test/s.textproto").err, "the role has no command"));
  EXPECT_EQ(seedbed("run test/s.textproto --seed 1 --command 'python3 node.py'").code, 0);
}

TEST_F(Roles, ServerRolesCanServeABuiltInWorkloadAndAssertInIt) {
  write(R"(@node.on("echo")
def echo(request):
    node.always(node.role == "good", "only good ones are asked")
    return {"echo": request["echo"]})",
        "role { name: 'good' } role { name: 'bad' } workload { kind: 'echo' operations: 20 }");
  EXPECT_TRUE(ends(run(), "violation", "only good ones are asked", "n2 (bad)"));
}

TEST_F(Roles, MistakesAreRefusedWithTheirCause) {
  const std::string two = kTwoRoles;
  for (const auto& [scenario, cause] : {
           std::pair<std::string, std::string>{"role { name: 'A b' }", "is no name for a role"},
           {"role { name: 'a' } role { name: 'a' }", "two roles are called 'a'"},
           {"role { name: 'a' count: 0 }", "count = 0 is outside"},
           {"role { name: 'a' count: 2000000000 }", "is outside"},
           {"role { name: 'a' client: true }", "every role is a client"},
           {"role { name: 'a' command: './absent' }", "absent"},
           {"role { name: 'a' ready: 'true' }", "open their own sockets"},
           {two + "servers: 2", "the roles determine the number of servers"},
           {two + "clients: 2", "the roles determine the number of clients"},
           {two + "checker { }", "a checker needs a command"},
           {two + "checker { command: './absent' }", "absent"},
           {two + "history { model: 'registr' }", "register"},
           {two + "history { consistency: 'strong' }", "'strong' is not linearizable"},
           {"workload { kind: 'echo' } history { }", "'history' judges what client roles record"},
       }) {
    write("", scenario);
    const Ran ran = seedbed("run s.textproto");
    EXPECT_EQ(ran.code, 4) << scenario;
    EXPECT_TRUE(has(ran.err, cause));
  }
}

TEST_F(Roles, FinalTurnsComeAfterTheFaultsAndAfterAllOthers) {
  write(R"(@node.on_turn
def turn(turn):
    node.always(turn.final == (node.now_ms >= 7000) == (turn.number > 10), "in time")
    node.sometimes(turn.final, "final"))");
  const nlohmann::json result = run();
  EXPECT_TRUE(ends(result, "pass"));
  EXPECT_EQ(result["probes"]["sometimes: final"], 6);
}

TEST_F(Roles, AClientMayRunALoopOfItsOwn) {
  write(R"(async def loop():
    while node.role == "user":
        await node.sleep(500)
        node.invoke("tick").ok()
        node.always(True, "fine")
node.spawn(loop()))");
  const nlohmann::json result = run();
  EXPECT_TRUE(ends(result, "pass"));
  EXPECT_GT(result["operations"]["ok"], 30);
}

TEST_F(Roles, ACorrectProgramPassesUnderAllFaults) {
  write(kPings,
        "role { name: 'store' } role { name: 'user' count: 2 client: true } "
        "workload { operations: 30 minimum_ok_percent: 1 } swarm_all: true "
        "faults { end_ms: 5000 dose { fault: 'client_crash' slots: 2 } }");
  const Ran hunt = seedbed("hunt s.textproto --seeds 40 --workers 1 --twice 200 --json");
  EXPECT_EQ(hunt.json()["verdicts"]["pass"], 40) << hunt.out;
}

TEST_F(Roles, ARunInWhichAClientCrashesIsRecordedAndReplayed) {
  write(kPings);
  const nlohmann::json result =
      run("--record r.repro --set 'faults.dose[client_crash].odds_percent=100' "
          "--set 'faults.dose[client_crash].duration_ms.max=100' "
          "--set 'faults.dose[client_crash].duration_ms.min=100'");
  EXPECT_EQ(result["faults"]["client_crash"], 1);
  EXPECT_TRUE(has(seedbed("replay r.repro").out, "the same run, event by event"));
}

TEST_F(Roles, AClientThatMisbehavesIsNamedAndNeverPasses) {
  for (const auto& [code, check, cause] : {
           std::tuple("raise ValueError('no luck')", "ProgramRuns", "ValueError: no luck"),
           {"os._exit(0)", "ProgramRuns", "exited with status 0"},
           {"while True: pass", "ProgramRuns", "hung"},
           {"node.send('sim', {'type': 'ok', 'id': 77})", "SpeaksProtocol", "no such operation"},
           {"node.send('sim', {'type': 'invoke', 'id': 1})", "SpeaksProtocol", "`f` is no text"},
           {"node.send('sim', {'type': 'assert', 'kind': 'always', 'name': 'x'})", "SpeaksProtocol",
            "neither true nor false"},
           {"node.observe('large', 'x' * 2**21)", "SpeaksProtocol", "more than 1 MiB"},
           {"[node.reachable(str(i)) for i in range(10001)]", "SpeaksProtocol",
            "different assertions"},
       }) {
    write(std::string("@node.on_turn\ndef turn(turn):\n    ") + code);
    const std::string limit =
        std::string(cause) == "hung" ? "--set options.step_limit_ms=1500" : "";
    const nlohmann::json result = run(limit);
    EXPECT_TRUE(ends(result, "violation", check, cause));
    EXPECT_TRUE(has(result["reason"], "`python3 -S node.py`"));
  }
  write("", "role { name: 'store' } role { name: 'user' client: true command: 'yes nonsense' }");
  EXPECT_TRUE(ends(run(), "violation", "SpeaksProtocol", "c2 (user, `yes nonsense`) printed"));
}

TEST_F(Roles, AClientThatIsNotServedAfterTheFaultsLacksProgress) {
  write(R"(node.on("ping")(lambda request: None)
@node.on_turn
async def turn(turn):
    node.always(True, "fine")
    await node.rpc("n1", {"type": "ping"}))");
  EXPECT_TRUE(ends(run(), "liveness", "Progress", "c2 (user) never finished a turn"));
  for (const auto& [ending, cause] :
       {std::pair("op.fail() if turn.final else op.ok()", "no operation of any client"),
        {"op.unknown() if turn.final and node.id == 'c3' else op.ok()", "no operation of c3"}}) {
    write(std::string("@node.on_turn\ndef turn(turn):\n    node.always(True, 'fine')\n"
                      "    op = node.invoke('f')\n    ") +
          ending);
    EXPECT_TRUE(ends(run(), "liveness", "Progress", cause));
  }
}

TEST_F(Roles, AClientMakesUpForOperationsThatFaultsHaveCostIt) {
  write(R"(node.declare("never", "unreachable")
@node.on_turn
def turn(turn):
    op = node.invoke("f")
    op.unknown() if node.now_ms < 2000 else op.ok())");
  const nlohmann::json result = run("--set workload.final_operations=0");
  EXPECT_TRUE(ends(result, "pass"));
  EXPECT_EQ(result["operations"]["ok"], result["operations"]["info"]);
}

TEST_F(Roles, RecordsThatDifferBetweenTwoRunsAreNondeterminism) {
  for (const auto& [record, code] : {std::pair("node.observe('x', noise)", 6),
                                     {"node.invoke('f', noise).ok()", 6},
                                     {"node.invoke('f').ok(noise)", 6},
                                     {"node.always(False, 'fails', noise)", 1}}) {
    write(std::string("@node.on_turn\ndef turn(turn):\n    noise = os.urandom(8).hex()\n    ") +
          record);
    EXPECT_EQ(seedbed("run s.textproto --seed 1 --json").code, code) << record;
  }
}

TEST_F(Roles, ARunWithoutWorkOrWithoutAJudgeIsInconclusive) {
  write("if node.role == 'store': node.always(True, 'fine')");
  EXPECT_TRUE(ends(run(), "inconclusive", "Exercised", "no client of the role user"));
  write("node.on_turn(lambda turn: node.invoke('f').ok())");
  EXPECT_TRUE(ends(run(), "inconclusive", "Exercised", "nothing judged this run"));
  write(R"(node.declare("never", "unreachable")
node.on_turn(lambda turn: node.invoke("f").ok() if turn.final else node.invoke("f").unknown()))");
  EXPECT_TRUE(ends(run(), "inconclusive", "Exercised", "only 6 operations ended ok"));
  EXPECT_TRUE(ends(run("--set workload.minimum_ok_percent=10"), "pass"));
}

}  // namespace
}  // namespace seedbed::programs
