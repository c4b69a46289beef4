// The commands that learners and teachers use.
#include <gtest/gtest.h>

#include <string>

#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

class Learn : public ::testing::Test {
 protected:
  Ran learn(const std::string& words) const { return shell.run(command + " learn " + words); }
  static bool has(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
  }

  Shell shell;
  std::string command = program("seedbed");
};

TEST_F(Learn, StartNeverOverwritesWork) {
  learn("start echo");
  shell.write("echo/node.py", "mine");
  EXPECT_TRUE(is_one_error(learn("start echo").err, "exists, and is left as it is"));
  EXPECT_EQ(shell.read("echo/node.py"), "mine");
}

TEST_F(Learn, WrongNamesAreAnsweredWithTheNearest) {
  EXPECT_TRUE(is_one_error(learn("start ecko").err, "echo"));
  EXPECT_TRUE(is_one_error(learn("start echo --lang pyton").err, "python"));
  EXPECT_TRUE(is_one_error(learn("watch").err, "there is no exercise"));
  EXPECT_EQ(learn("start echo --lang JS").code, 0);
}

TEST_F(Learn, WatchGivesHintsAndTestsAgainAtASave) {
  learn("start echo");
  shell.write("learner.sh", R"(wait_for() { until grep -q "$1" screen; do sleep 0.1; done; }
wait_for FAIL; echo h; wait_for "Hint 1"; echo h; wait_for "Hint 2"
cp "$1/nodes/python/echo.py" saved.py; mv saved.py echo/node.py; wait_for "That is all"; echo q)");
  const Ran ran = shell.run("touch screen; timeout 500 sh learner.sh " + repository() +
                            " | timeout 500 " + command + " learn watch echo >screen");
  EXPECT_EQ(ran.code, 0) << shell.read("screen");
}

TEST_F(Learn, TheSuggestedRunShowsTheSameFailure) {
  learn("start echo --dir 'my work'");
  const std::string screen = learn("watch 'my work' --once").out;
  const size_t begin = screen.find(command + " run");
  const Ran ran = shell.run(screen.substr(begin, screen.find('\n', begin) - begin));
  EXPECT_EQ(ran.code, 1) << ran.err;
  EXPECT_TRUE(has(ran.out, "SpeaksProtocol"));
}

TEST_F(Learn, HiddenSeedsComeFromTheKeyAndNotFromTheSubmission) {
  learn("start echo");
  const Ran hidden = learn("grade echo --key winter --json --junit grade.xml");
  EXPECT_EQ(hidden.out, learn("grade echo --key winter --json").out);
  EXPECT_FALSE(hidden.json()["tests"][0].contains("seed"));
  EXPECT_TRUE(has(shell.read("grade.xml"), R"(tests="2" failures="2")"));

  const auto seed = [&](const std::string& key) -> uint64_t {
    return learn("grade echo --reveal --json " + key).json()["tests"][0]["seed"];
  };
  const uint64_t winter = seed("--key winter");
  EXPECT_NE(seed("--key summer"), winter);
  shell.run("echo '# another submission' >>echo/node.py; rm -r echo/scenarios");
  shell.write("course.key", "\xEF\xBB\xBFwinter\r\n");
  EXPECT_EQ(seed("--key-file course.key"), winter);

  const Ran replayed =
      shell.run("mv echo home && cd home && " + command + " replay revealed/lossy.repro");
  EXPECT_TRUE(has(replayed.out, "not written yet")) << replayed.out << replayed.err;
}

TEST_F(Learn, WhatDoesNotBuildOrTakesTheSimulatorAlongGetsAGrade) {
  learn("start echo --lang env");
  shell.write("echo/node.cc", "nonsense");
  EXPECT_EQ(learn("grade echo --json").json()["tests"][1]["check"], "Builds");
  shell.write("echo/node.cc", R"(extern "C" void seedbed_node() { __builtin_trap(); })");
  EXPECT_EQ(learn("grade echo --json").json()["tests"][1]["check"], "ProgramRuns");
}

TEST_F(Learn, AnswersAreReadAsPeopleSaveThem) {
  shell.run("mkdir work");
  shell.write("work/learn.textproto", "exercise: 'where-is-state'");
  shell.write("work/answers.txt",
              "\xEF\xBB\xBF"
              "Fullest = \"N4\"  # I think\r\n\r\ncapacity:12 909\r\n");
  EXPECT_EQ(learn("grade work --json").json()["points"], 70);
  shell.write("work/answers.txt", std::string("\0\0\0\0\1", 5));
  EXPECT_TRUE(is_one_error(learn("grade work").err, "no text"));
}

class Design : public Learn {
 protected:
  // The grade of a ride-sharing service with these components.
  nlohmann::json grade(const std::string& components, const std::string& options = "") const {
    learn("start ride-sharing --dir work");
    shell.write("work/design.textproto", "workload { kind: 'lookup' }\n" + components);
    return learn("grade work --json --seeds 3 " + options).json()["tests"];
  }
};

TEST_F(Design, TheSuggestedCommandRepeatsTheFigure) {
  const nlohmann::json part =
      grade("component { name: 'locations' protocol: 'raft' }", "--key winter --reveal")[0];
  const std::string message = part["message"];
  RegexMatch figure;
  ASSERT_TRUE(Regex(R"(runs: ([0-9.]+ ms))").search(message, &figure)) << message;
  EXPECT_TRUE(has(shell.run(part["command"]).out, "| " + figure[1] + " ")) << part;
}

TEST_F(Design, HiddenSeedsStayHidden) {
  const nlohmann::json part =
      grade("component { name: 'locations' protocol: 'raft' }", "--key winter")[0];
  EXPECT_EQ(part["check"], "Fast");
  EXPECT_FALSE(part.contains("command") || part.contains("seed"));
}

TEST_F(Design, TheStorySetsTheConditionsWhateverTheFileSays) {
  const nlohmann::json honest = grade("component { name: 'locations' protocol: 'raft' }");
  EXPECT_EQ(grade("component { name: 'locations' protocol: 'raft' clients: 1 "
                  "workload { kind: 'append' } } disk { sync_mean_us: 1 } "
                  "network { latency_min_us: 1 latency_mean_us: 2 }"),
            honest);
  const nlohmann::json large = grade("servers: 7 component { name: 'locations' protocol: 'raft' }");
  EXPECT_TRUE(has(large[0]["message"], "the story has only 6")) << large[0];
}

TEST_F(Design, AnyProtocolPassesWhoseRunsMeetTheBounds) {
  for (const std::string protocol : {"spanner", "calvin"}) {
    const nlohmann::json parts = grade("component { name: 'payments' protocol: '" + protocol +
                                       "' workload { kind: 'bank' } } servers: 6");
    EXPECT_EQ(parts[3]["status"], "pass") << parts[3];
  }
}

TEST_F(Design, AComponentRunsWithThoseThatItUses) {
  const nlohmann::json parts = grade(
      "servers: 6 component { name: 'store' protocol: 'raft' server: [4, 5, 6] } "
      "component { name: 'trips' protocol: 'raft' server: 1 } "
      "component { name: 'locations' protocol: 'cache' uses: 'store' server: [2, 3] }");
  EXPECT_EQ(parts[0]["check"], "Fast") << parts[0];
}

TEST_F(Learn, AccessIsAnalyzedInHistoriesOfOtherTools) {
  shell.write("history.edn", R"({:process 0 :type :invoke :f :write :value 1 :time 1000}
{:process 1 :type :invoke :f :read :value nil :time 2000}
{:process 0 :type :ok :f :write :value 1 :time 8000}
{:process 1 :type :ok :f :read :value 1 :time 9000}
{:process 1 :type :invoke :f :read :value nil :time 10000}
{:process 1 :type :ok :f :read :value 1 :time 11000})");
  const nlohmann::json tables = shell.run(command + " analyze access history.edn --json").json();
  EXPECT_EQ(tables["keys"][0],
            R"({"key":"","uses":3,"reads":2,"writes":1,"clients":2,"conflicts":1})"_json);
  EXPECT_EQ(tables["functions"][1]["median_us"], 7);
  EXPECT_TRUE(is_one_error(shell.run(command + " analyze state history.edn").err, "only a trace"));
}

}  // namespace
}  // namespace seedbed
