// Levels, limits and incarnations of programs.
#include "tests/programs/maelstrom/nodes.h"

namespace seedbed {
namespace {

class Programs : public WithNodes {
 protected:
  void SetUp() override { scenario("echo"); }
};

TEST_F(Programs, AnUnmodifiedOneWithThreadsRunsTwiceTheSameThoughMessagesAreLost) {
  unmodified("threading.Thread(target=lambda: (sum(range(50000)), echo(m))).start()");
  scenario("echo", "network { loss_permille { min: 50 max: 50 } }");
  const Ran ran = run("--level unmodified --details");
  EXPECT_EQ(ran.code, 0);
  for (const char* part :
       {"run twice   the same", "Mode: unmodified", "message_loss", "reproduce:"})
    EXPECT_TRUE(has(ran.out, part));
}

TEST_F(Programs, TheFirstOutputThatDiffersIsNamed) {
  unmodified(R"(m["body"]["at"] = os.getpid(); echo(m))");
  const Ran ran = run("--level unmodified");
  EXPECT_EQ(ran.code, 6);
  EXPECT_TRUE(has(ran.out, "n1 sends"));
  EXPECT_FALSE(has(ran.out, "reproduce:"));
}

TEST_F(Programs, WithoutTheSupervisorTimersNeedRealTimeWhichIsNotReproducible) {
  unmodified("threading.Timer(0.01, echo, [m]).start()");
  // The run is in real time, so a machine that falls behind gets more of it for the same work.
  Ran ran;
  for (const std::string ms : {"1000", "10000", "100000"}) {
    ran = run("--real-time --set limits.settle_ms=0 --set faults.end_ms=" + ms +
              " --set options.client_timeout_ms=" + ms);
    const bool is_slow = has(ran.out, "INCONCLUSIVE") || has(ran.out, "NO PROGRESS");
    if (!is_slow) break;
  }
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(has(ran.out, "NOT REPRODUCIBLE"));
  EXPECT_FALSE(has(ran.out, "reproduce:"));
  unmodified("time.sleep(100)");
  EXPECT_TRUE(has(said_by("ProgramRuns", "--level unmodified --set options.step_limit_ms=1500"),
                  "inconclusive: n1 never comes to rest"));
}

TEST_F(Programs, OneThatHangsFloodsOrDiesIsAFinding) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"while True: pass", "hung for 1500 ms"},
      {"while True: print('x' * 99999, end='')", "printed more than 16 MiB"},
      {"while True: print('x' * 99999, file=sys.stderr)", "printed more than 16 MiB"},
      {"for _ in range(200): echo(m)", "sent more than 100 messages"},
      {"big = b'x' * (99 << 20); time.sleep(100)", "took more than 50 MiB"},
      {"sys.exit('no more')", "exited with status 1 on echo from c"},
      {"os.abort()", "was killed by signal 6"}};
  for (const auto& [line, finding] : cases) {
    unmodified(line);
    const std::string limit_ms = finding.starts_with("hung") ? "1500" : "60000";
    EXPECT_TRUE(has(said_by("ProgramRuns", "--set options.step_limit_ms=" + limit_ms +
                                               " --set options.memory_limit_mib=50 "
                                               "--set options.messages_per_second=100"),
                    "violation: n1 " + finding));
  }
}

TEST_F(Programs, NoneOutlivesASeedbedThatIsKilled) {
  cooperative(
      "import fcntl\nlock = open('lock', 'w')\nfcntl.flock(lock, fcntl.LOCK_EX)\nopen('spins', "
      "'w')\nwhile True: pass");
  const Ran ran = type(
      "run s.textproto --level unmodified & until [ -e spins ]; do sleep 0.1; done; "
      "kill -9 $!; flock -w 600 lock true");
  EXPECT_EQ(ran.code, 0);
}

TEST_F(Programs, ANodeMayPassARequestOnInTheNameOfItsClient) {
  unmodified(R"(echo(m) if m["dest"] == "n1" else send(dict(m, dest="n1")))");
  scenario("echo", "");
  EXPECT_EQ(run("--json").json()["operations"]["ok"], 69);
}

TEST_F(Programs, AHuntDoesNotTakeAnEditedProgramForTheOneBefore) {
  unmodified("echo(m)");
  EXPECT_EQ(type("hunt s.textproto --seeds 2 --store kept").code, 0);
  unmodified("sys.exit()");
  EXPECT_EQ(type("hunt s.textproto --seeds 2 --store kept").code, 1);
}

TEST_F(Programs, ATraceIsJudgedAndReadWithoutTheProgram) {
  cooperative(R"(node.on("echo")(lambda request: node.log("my own words") or {"echo": 7}))");
  run("--json --trace run.seedtrace; rm node.py");
  EXPECT_TRUE(has(type("check run.seedtrace").out, "and echoed 7"));
  const std::string shown = type("show run.seedtrace").out;
  EXPECT_TRUE(has(shown, "n1 logs: my own words"));
  EXPECT_TRUE(has(shown, "n1 sends echo_ok"));
}

TEST_F(Programs, ACommandThatCannotRunIsAnsweredWithItsCause) {
  const auto error = [&](const std::string& command) {
    return run("--command '" + command + "'").err;
  };
  EXPECT_TRUE(is_one_error(error("./node"), "there is no file node"));
  shell.write("my-node", "#!/bin/sh\r\n");
  EXPECT_TRUE(is_one_error(error("my-node"), "write ./my-node"));
  EXPECT_TRUE(is_one_error(error("./my-node"), "chmod +x"));
  shell.run("chmod +x my-node");
  EXPECT_TRUE(is_one_error(error("./my-node"), "Windows line ends"));
  EXPECT_TRUE(is_one_error(run("--set options.consistency=best").err, "no isolation level"));
}

TEST_F(Programs, NoShellReadsTheCommand) {
  EXPECT_TRUE(has(said_by("SpeaksProtocol", "--command 'echo $HOME; \"a  b\" >file'"),
                  "$HOME; a  b >file"));
}

}  // namespace
}  // namespace seedbed
