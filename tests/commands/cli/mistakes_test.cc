// A mistake in a user's first protocol gets a message that says what to change:
// never a silent crash, a hang or a PASS.
#include <gtest/gtest.h>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

struct Mistake {
  std::string protocol;
  int code;
  std::string said;
};

std::string run_line(const Shell& shell, const std::string& protocol) {
  shell.write(protocol + ".textproto", "protocol: '" + protocol +
                                           "' workload { kind: 'lookup' operations: 50 keys: 2 }\n"
                                           "faults { end_ms: 2000 }\n");
  return "mistakes run ./" + protocol + ".textproto --seed 1";
}

void expect(const std::vector<Mistake>& mistakes) {
  const Shell shell;
  for (const Mistake& mistake : mistakes) {
    const Ran ran = shell.run(run_line(shell, mistake.protocol));
    EXPECT_EQ(ran.code, mistake.code) << mistake.protocol << "\n" << ran.out << ran.err;
    std::string text;  // a sentence may be broken into lines
    for (const char c : ran.out + ran.err) {
      if (c == '\n') text += ' ';
      if (c != '\n' && (c != ' ' || !text.ends_with(' '))) text += c;
    }
    EXPECT_NE(text.find(mistake.said), std::string::npos) << mistake.protocol << "\n" << text;
  }
}

TEST(Mistakes, AreNoneInAProtocolWithoutOptions) {
  const Shell shell;
  const Ran ran = shell.run(run_line(shell, "good"));
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_EQ(shell.run("mistakes list protocols").code, 0);
  EXPECT_EQ(shell.run("mistakes hunt ./good.textproto --seeds 3").code, 0);
}

TEST(Mistakes, InADescriptionAreNamedWhenAScenarioAsksForIt) {
  expect({{"no_process", 4, "make_process is not set: give it a function"},
          {"no_client", 4, "make_client is not set: give it a function"},
          {"no_survives", 4, "survives is not set: let it return"},
          {"no_workloads", 4, "workloads is empty: name what its clients understand"},
          {"odd_workload", 4, "unknown workload 'regster'; did you mean 'register'?"},
          {"no_checker", 4, "'Progress' has no function that makes its checker: set `make`"},
          {"same_checks", 4, "two are called 'Progress': give one another name"},
          {"twins", 4, "two protocols that are called twins: give one of them another name"}});
}

TEST(Mistakes, ThatLeaveNothingToCheckOrToRunAreNoPass) {
  expect({{"no_checks", 2, "nothing was checked"},
          {"no_check_asked", 2, "nothing was checked"},
          {"null_process", 1, "make_process of the protocol returned nothing"},
          {"null_client", 1, "make_client of the protocol returned nothing"}});
}

TEST(Mistakes, InCodeEndTheRunWithASentence) {
  expect({{"blocks_in_on", 1, "a message handler waits, which stops the world"},
          {"calls_in_on", 1, "a message handler waits, which stops the world"},
          {"throws", 1, "my own exception"},
          {"throws_a_number", 1, "something was thrown that is no std::exception"},
          {"listens_twice", 1, "two handlers for google.protobuf.StringValue"},
          {"nobody_there", 1, "sends to machine 99, which does not exist"},
          {"client_throws", 1, "no answer"}});
}

TEST(Mistakes, ThatGoRoundTheWorldNameWhatToUse) {
  expect({{"thread", 1, "called pthread_create"},
          {"lock", 1, "called pthread_mutex_lock, and waited for what another task holds,"},
          {"condition", 1, "called pthread_cond_wait"},
          {"executes", 1, "called execl"},
          {"exits", 1, "called exit (from"}});
}

TEST(Mistakes, ThatTakeTheProgramAlongAreExplained) {
  expect({{"catches_all", 1, "let `catch (...)` throw it again"},
          {"deep", 1, "overflowed its stack of 64 KiB: keep large variables on the heap"},
          {"spins", 1, "computes and computes: a loop must wait now and then, or end"},
          {"sends_and_sends", 1, "computes and computes"},
          {"client_null", 1, "used memory that is not there"}});
}

TEST(Mistakes, StateThatOutlivesARunIsNoticedByASingleOne) {
  const Shell shell;
  const Ran ran = shell.run(run_line(shell, "global"));
  EXPECT_EQ(ran.code, 6) << ran.out;
  EXPECT_NE(ran.out.find("the global `seen`"), std::string::npos) << ran.out;
}

TEST(Mistakes, WhatIsPrintedInARunStaysOutOfTheResults) {
  const Shell shell;
  const Ran ran = shell.run(run_line(shell, "prints") + " --json");
  EXPECT_EQ(ran.json()["verdict"], "pass");
  EXPECT_NE(ran.err.find("hello from a server"), std::string::npos);
}

TEST(Mistakes, AreExplainedByAHuntToo) {
  const Shell shell;
  run_line(shell, "deep");
  run_line(shell, "exits");
  const Ran ran = shell.run("mistakes hunt ./deep.textproto ./exits.textproto --seeds 2 --json");
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.json()["verdicts"]["crash"], 4);
  EXPECT_NE(ran.out.find("overflowed its stack"), std::string::npos) << ran.out;
  EXPECT_NE(ran.out.find("use Env::fail_stop()"), std::string::npos) << ran.out;
}

}  // namespace
}  // namespace seedbed
