// replay --debug-at, with the real gdb in batch mode.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>
#include <string>

#include "sim/os/supervisor/guest.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

// A Maelstrom node for `echo`, with a second thread. With an argument, it cooperates. It forgets to
// echo from its fourth request on. It flushes inside wait_for_line(), because a cooperative program
// may be stopped before the write of its `done` has returned.
constexpr const char* kEchoNode = R"(#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
int echo_count;
char line[4096];
void* idle(void* unused) { for (;;) pause(); }
int wait_for_line(void) { fflush(stdout); return fgets(line, sizeof line, stdin) != NULL; }
const char* after(const char* key) { return strstr(line, key) + strlen(key); }
int main(int cooperates, char** unused) {
  pthread_t thread;
  pthread_create(&thread, NULL, idle, NULL);
  for (--cooperates; wait_for_line();) {
    const char* src = after("\"src\":\"");
    printf("{\"dest\":\"%.*s\",\"body\":{\"in_reply_to\":%ld,", (int)strcspn(src, "\""), src,
           atol(after("\"msg_id\":")));
    if (strstr(line, "\"init\"")) {
      printf("\"type\":\"init_ok\"%s}}\n", cooperates ? ",\"sim\":{\"v\":1}" : "");
    } else {
      const char* echo = after("\"echo\":");
      int length = ++echo_count < 4 ? strstr(echo, ",\"msg_id\"") - echo : 0;
      printf("\"type\":\"echo_ok\",\"echo\":%.*s%s}}\n", length, echo, length ? "" : "0");
    }
    if (cooperates) puts("{\"dest\":\"sim\",\"body\":{\"type\":\"done\"}}");
  }
})";

// A real server that is waiting in a call at any event, and must not get past it.
constexpr const char* kTickingServer = R"(#include <stdio.h>
#include <unistd.h>
int ticks;
void rest(void) { usleep(100000); }
int main(void) {
  for (setbuf(stdout, NULL);; rest()) printf("tick %d\n", ++ticks);
})";

::testing::AssertionResult shows(const Ran& ran, const std::string& part) {
  if ((ran.out + ran.err).find(part) != std::string::npos) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "'" << part << "' is not in:\n" << ran.out << ran.err;
}

class DebugAt : public ::testing::Test {
 protected:
  void SetUp() override {
    if (shell.run("gdb --version").code != 0) GTEST_SKIP() << "package gdb is not installed";
    if (!guest::support().obstacle.empty()) GTEST_SKIP() << guest::support().obstacle;
  }

  Ran seedbed(const std::string& words) const {
    return shell.run(program("seedbed") + " " + words);
  }

  // `commands` are arguments of gdb.
  Ran debug(const std::string& words, const std::string& commands = "") const {
    return seedbed("replay " + words + " --gdb \"gdb -nx -batch " + commands + "\"");
  }

  // The number of the `nth` event of t.trace whose line has `text`.
  std::string event_with(const std::string& text, int nth = 1) const {
    std::istringstream lines(seedbed("show t.trace --json").out);
    for (std::string line; std::getline(lines, line);) {
      if (line.find(text) != std::string::npos && --nth == 0)
        return nlohmann::json::parse(line)["event"].dump();
    }
    ADD_FAILURE() << "no event has " << text;
    return "0";
  }

  void record(const std::string& source, const std::string& scenario,
              const std::string& options = "", const std::string& flags = "-g") const {
    shell.write("node.c", source);
    const Ran built = shell.run("cc " + flags + " -pthread -o node node.c");
    ASSERT_EQ(built.code, 0) << built.err;
    shell.write("s.textproto", scenario);
    const Ran ran = seedbed("run s.textproto --seed 1 --trace t.trace " + options);
    ASSERT_LE(ran.code, 2) << ran.err;
  }

  static std::string echo_scenario(const std::string& command, const std::string& faults = "") {
    return "command: '" + command +
           "' servers: 1 workload { kind: 'echo' operations: 6 } clients: 1" +
           " faults { end_ms: 1000 " + faults + " }";
  }

  // The processes that still run this test's node.
  std::string survivors() const {
    return shell.run("find /proc/[0-9]*/exe -maxdepth 0 -lname \"$PWD/node\"").out;
  }

  void expect_third_request(const std::string& command, const std::string& options) const {
    record(kEchoNode, echo_scenario(command), options);
    const std::string event = event_with("n1 receives echo", 3);
    const Ran ran =
        debug("t.trace --debug-at " + event, "-ex bt -ex 'p echo_count' -ex 'info threads'");
    EXPECT_EQ(ran.code, 0) << ran.err;
    for (const char* part : {"in wait_for_line () at node.c", "$1 = 2\n", "node        n1",
                             "inspection only", "all its programs are killed", "\n  2 "})
      EXPECT_TRUE(shows(ran, part));
    EXPECT_FALSE(shows(ran, "no debug information"));
    EXPECT_EQ(survivors(), "");
  }

  Shell shell;
};

TEST_F(DebugAt, StopsABuiltInSystemInTheStackOfTheEventAndContinues) {
  const Ran ran = debug("raft.b01-commit-old-term --debug-at failure", "-ex bt -ex continue");
  EXPECT_EQ(ran.code, 0) << ran.err;
  for (const char* part :
       {"Stopping at event ", "n1 says commit", "node        n1",
        "seedbed::raft::", "The run has ended after", "violation: n1, the leader"})
    EXPECT_TRUE(shows(ran, part));
  EXPECT_FALSE(shows(ran, "rehearse"));
}

TEST_F(DebugAt, HandsOverASupervisedProgram) { expect_third_request("./node", ""); }

TEST_F(DebugAt, HandsOverACooperativeProgram) { expect_third_request("./node yes", ""); }

TEST_F(DebugAt, HandsOverACooperativeProgramUnderTheSupervisor) {
  expect_third_request("./node yes", "--level supervised");
}

TEST_F(DebugAt, HandsOverAnUnmodifiedProgramBehindAShell) {
  expect_third_request("sh -c \"./node; exit\"", "--level unmodified");
}

TEST_F(DebugAt, ARealServerDoesNotRunOnWhileItIsHandedOver) {
  record(kTickingServer,
         "protocol: 'servers' role { name: 'db' command: './node' } "
         "faults { end_ms: 1000 } limits { progress_ms: 200 }");
  const Ran ran = debug("t.trace --debug-at " + event_with("tick 3"), "-ex bt -ex 'p ticks'");
  EXPECT_TRUE(shows(ran, "in rest () at node.c"));
  EXPECT_TRUE(shows(ran, "$1 = 3\n"));
  EXPECT_EQ(survivors(), "");
}

TEST_F(DebugAt, AsksForANodeIfThatOfTheEventRunsNoProgram) {
  record(kEchoNode, echo_scenario("./node"), "", "-O0");
  const std::string words = "t.trace --debug-at " + event_with("c2 receives echo_ok", 3);
  EXPECT_TRUE(is_one_error(debug(words).err,
                           "c2 runs no program; choose the node to inspect with "
                           "--debug-node: n1"));
  EXPECT_TRUE(is_one_error(debug(words + " --debug-node n7").err, "n7"));
  const Ran ran = debug(words + " --debug-node n1", "-ex 'p (int)echo_count'");
  EXPECT_TRUE(shows(ran, "$1 = 3\n"));
  EXPECT_TRUE(shows(ran, "the executable has no debug information"));
}

TEST_F(DebugAt, SaysThatTheNodeIsDown) {
  record(kEchoNode, echo_scenario("./node", "dose { fault: 'crash' slots: 1 odds_percent: 100 }"));
  const std::string crash = event_with("n1 crashes");
  EXPECT_TRUE(shows(debug("t.trace --debug-at " + crash, "-ex bt"), "wait_for_line"));
  const Ran ran =
      debug("t.trace --debug-node n1 --debug-at " + std::to_string(std::stoi(crash) + 1));
  EXPECT_EQ(ran.code, 4);
  EXPECT_TRUE(is_one_error(ran.err, "finds n1 down"));
  EXPECT_EQ(survivors(), "");
}

TEST_F(DebugAt, RefusesWhatItCannotDo) {
  const auto error = [&](const std::string& words, const std::string& part) {
    const Ran ran = seedbed("replay raft.b01-commit-old-term " + words);
    EXPECT_EQ(ran.code, 4) << words;
    return is_one_error(ran.err, part);
  };
  EXPECT_TRUE(error("--debug-at 99999999", "there is no such event; the last one of the run is"));
  EXPECT_TRUE(error("--debug-at 0", "expected 'failure', or the number of an event"));
  EXPECT_TRUE(error("--debug-at 5 --gdb no-such-gdb", "install gdb"));
  EXPECT_TRUE(error("--debug-at 5 --json", "--json cannot be combined"));
  EXPECT_TRUE(error("--debug-at 5 --debug-node n1", "--debug-node is for programs"));
  EXPECT_TRUE(error("--debug-node n1", "need --debug-at"));
}

TEST_F(DebugAt, SaysThatPtraceIsNotPermitted) {
  const std::string refusing =
      "python3 " + repository() + "/tests/programs/guest/programs/refuse.py ptrace ";
  if (shell.run(refusing + "true").code != 0) GTEST_SKIP() << "seccomp is refused";
  const Ran ran =
      shell.run(refusing + program("seedbed") + " replay raft.b01-commit-old-term --debug-at 5");
  EXPECT_TRUE(is_one_error(ran.err, "ptrace is not permitted here"));
}

}  // namespace
}  // namespace seedbed
