// `seedbed serve` and `seedbed run --real`, as a user runs them.
#include <gtest/gtest.h>

#include <string>

#include "sim/real/address.h"
#include "sim/real/reserved_ports.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

// Shell functions. `serve NAME ARGUMENT...` starts servers in the background, and waits until they
// listen. They end with the shell.
constexpr std::string_view kServeFunctions = R"(
  trap 'kill $started 2>/dev/null; wait' EXIT
  await() { n=0; until eval "$1"; do n=$((n + 1)); [ $n -lt 6000 ] || exit 99; sleep 0.05; done; }
  serve() {
    name=$1; shift
    "$program" serve "$@" >$name.out 2>$name.err & started="$started $!"
    case "$*" in *--node*) last=pid ;; *) last=ready ;; esac
    await "grep -qs $last $name.out"
  }
  pid_of() { awk -v name=$1 '$1 == name { print $4 }' all.out; }
  is_gone() { ! grep -qs '^State:[^Z]*$' /proc/$1/status; }
)";

class RealCommands : public ::testing::Test {
 protected:
  // In `lines`, $program is seedbed, $raft a short scenario of three servers, and $addresses has
  // three free addresses.
  Ran run(const std::string& lines, const std::string& end_ms = "1000") const {
    return shell.run("program='" + program("seedbed") +
                     "'; addresses=" + real::addresses_text(ports.addresses()) +
                     "; raft='raft/calm --set servers=3 --set faults.end_ms=" + end_ms + "'" +
                     std::string(kServeFunctions) + lines);
  }

  // As run(), but begins again with a longer $raft while the lines exit as inconclusive. So a
  // machine that falls behind gets more time for the same work.
  Ran run_until_conclusive(const std::string& lines) const {
    Ran ran;
    for (const char* end_ms : {"1000", "10000", "100000"}) {
      ran = run("rm -rf *.out *.err *data\n" + lines, end_ms);
      if (ran.code != 2) break;
    }
    return ran;
  }

  Shell shell;
  real::ReservedPorts ports{3};
};

TEST_F(RealCommands, RaftSurvivesAHundredKillsAndLosesNoAcknowledgedWrite) {
  const std::string scenario = repository() + "/tests/commands/real/hundred_kills.textproto";
  nlohmann::json result;
  // A machine that falls behind gets more time for the same work. Every attempt must pass.
  for (const char* end_ms : {"30000", "90000", "270000"}) {
    const Ran ran = run("\"$program\" run '" + scenario +
                        "' --real --seed 1 --json --history history --set faults.end_ms=" + end_ms);
    ASSERT_EQ(ran.code, 0) << ran.out << ran.err;
    result = ran.json();
    EXPECT_EQ(result["verdict"], "pass");
    if (result["faults"]["kill"] >= 100 && result["checks"][0]["evaluated"] >= 3000) break;
  }
  EXPECT_GE(result["faults"]["kill"], 100);
  EXPECT_EQ(result["checks"][0]["name"], "Linearizable");
  EXPECT_GE(result["checks"][0]["evaluated"], 3000);
  EXPECT_EQ(run(R"("$program" check history)").code, 0);
}

TEST_F(RealCommands, AUsersProtocolPassesAndItsBugsAreViolations) {
  const auto result_with = [&](const std::string& mutant, int code) {
    Ran ran;
    // A machine that falls behind gets more time for the same work. A violation is final.
    for (const char* end_ms : {"600", "6000", "60000"}) {
      ran =
          run("seedbed run kv/calm --real --json --seed 1 --set workload.operations=600 "
              "--set workload.think_ms=0 " +
              mutant + " --set faults.end_ms=" + end_ms);
      if (ran.code == code || ran.code == 1) break;
    }
    EXPECT_EQ(ran.code, code) << ran.out << ran.err;
    return ran.json();
  };
  EXPECT_EQ(result_with("", 0)["verdict"], "pass");
  EXPECT_EQ(result_with("--mutant kv.forgetful", 1)["checks"][0]["status"], "violation");
  EXPECT_NE(result_with("--mutant kv.assertion", 1).dump().find("request 20 may not be"),
            std::string::npos);
}

TEST_F(RealCommands, ChecksThatNeedTheServersEventsGiveNoVerdict) {
  for (const std::string scenario : {"journey/calm", "dynamo/calm"}) {
    const Ran ran = run("\"$program\" run --real --set faults.end_ms=500 --json " + scenario);
    EXPECT_EQ(ran.code, 2) << ran.out << ran.err;
    EXPECT_NE(ran.out.find("which a real run lacks"), std::string::npos) << ran.out;
  }
}

TEST_F(RealCommands, ServersThatTheUserStartsServeOneRunAndRefuseTheNext) {
  const Ran ran = run_until_conclusive(R"(
    for k in 1 2 3; do serve n$k $raft --node $k --addresses $addresses --data "it's data"; done
    "$program" run $raft --real --addresses $addresses --set clients=4 2>other.err
    "$program" run $raft --real --addresses $addresses --json || exit
    "$program" run $raft --real --addresses $addresses)");
  EXPECT_EQ(ran.json()["verdict"], "pass");
  EXPECT_TRUE(is_one_error(ran.err, "refuses the clients: it has served another run"));
  EXPECT_TRUE(is_one_error(shell.read("other.err"), "raft with 3 servers and 3 clients"));
}

TEST_F(RealCommands, AKilledServerStartsAgainByThePrintedCommand) {
  const Ran ran = run_until_conclusive(R"sh(
    serve all $raft --addresses $addresses --data "it's data"
    kill -9 $(pid_of n2)
    await 'grep -q -- --node all.err'
    eval "exec $(grep -- --node all.err)" >n2.out & started="$started $!"
    "$program" run $raft --real --addresses $addresses --json)sh");
  ASSERT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_NE(shell.read("all.err").find("n2 was killed by signal 9"), std::string::npos);
  EXPECT_NE(shell.read("it's data/n2/node").find("incarnation 2\n"), std::string::npos);
}

TEST_F(RealCommands, ServersEndWithServeAndTemporaryFilesAreRemoved) {
  const Ran ran = run(R"sh(
    mkdir tmp; export TMPDIR=$PWD/tmp
    for signal in TERM KILL; do
      rm -f all.out; serve all $raft --addresses $addresses
      kill -$signal $!; wait $!; echo "$signal $? $(ls tmp | wc -l)"
      for name in n1 n2 n3; do await "is_gone $(pid_of $name)"; done
    done)sh");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "TERM 0 0\nKILL 137 1\n");
}

TEST_F(RealCommands, APortOrADirectoryInUseOrOfAnotherServerIsRefused) {
  run(R"sh(
    serve n1 $raft --node 1 --addresses $addresses --data data
    "$program" serve $raft --node 1 --addresses $addresses --data other 2>port.err
    "$program" serve $raft --node 1 --addresses $addresses --data data 2>locked.err
    kill $!; wait
    "$program" serve $raft --set servers=1 --node 1 --addresses ${addresses%%,*} \
      --data data 2>owner.err
    rm data/n1/node
    "$program" serve $raft --node 1 --addresses $addresses --data data 2>missing.err)sh");
  EXPECT_TRUE(is_one_error(shell.read("port.err"), "Address already in use"));
  EXPECT_TRUE(is_one_error(shell.read("locked.err"), "another process uses this directory"));
  EXPECT_TRUE(is_one_error(shell.read("owner.err"), "has the data of n1 of raft with 3 servers"));
  EXPECT_TRUE(is_one_error(shell.read("missing.err"), "node: the file is missing"));
}

TEST_F(RealCommands, BadArgumentsGetOneError) {
  const auto refuses = [&](const std::string& arguments, std::string_view cause) {
    const Ran ran = run("\"$program\" " + arguments);
    EXPECT_EQ(ran.code, 4) << arguments;
    EXPECT_TRUE(is_one_error(ran.err, cause));
  };
  refuses("serve $raft --addresses 127.0.0.1:1", "--addresses lists 1, but raft/calm has 3");
  refuses("serve $raft --port 65535", "--port");
  refuses("serve $raft --node 1", "--node requires --data");
  refuses("serve $raft --node 4 --data data --addresses $addresses", "--node");
  refuses("run maelstrom/echo --command true --real", "are programs");
  refuses("run $raft --real --mutant sabotage.wall-clock", "no effect on a real machine");
  refuses("run $raft --real --trace file", "excludes");
  refuses("run $raft --history file", "requires --real");
  refuses("run $raft --real --data .", "not an empty directory");
}

}  // namespace
}  // namespace seedbed
