// seedbed explain. Its claims are checked by replays of edited reproducers. The searches get an
// hour, so that only their budget of events ends them, however busy the machine is.
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>
#include <string>

#include "tests/budget/processor_time.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

using Json = nlohmann::json;

const std::string kOldTerm = "raft/crashes --seed 14 --mutant raft.b01-commit-old-term";

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

class Explain : public testing::Test {
 protected:
  void SetUp() override { RecordProperty(kCountsFor, "raft"); }

  Ran seedbed(const std::string& arguments) const {
    return shell_.run(program("seedbed") + " " + arguments);
  }
  Json explain(const std::string& arguments) const {
    const Ran ran = seedbed("explain " + arguments + " --time 1h --json");
    EXPECT_EQ(ran.code, 0) << ran.err;
    return ran.json();
  }

  // Replays run.repro with the faults that have `flag` in the explanation, or with all others.
  Json replay_edited(const Json& found, const std::string& flag, bool keeps_flagged) const {
    std::istringstream lines(shell_.read("run.repro"));
    std::string edited;
    for (std::string line; std::getline(lines, line);) {
      const bool is_fault = line.starts_with("  fault {") || line.starts_with("  choice {");
      const bool is_flagged =
          std::any_of(found["faults"].begin(), found["faults"].end(), [&](const Json& fault) {
            const bool is_substitute = flag == "decisive" && fault["substitute"] == true;
            return (fault[flag] == true || is_substitute) &&
                   "  " + fault["source"].get<std::string>() == line;
          });
      if (!is_fault || is_flagged == keeps_flagged) edited += line + "\n";
      if (line == "script {" && keeps_flagged && found["sufficient_timing"] != 0)
        edited += "  branch { from: \"0s\" seed: " + found["sufficient_timing"].dump() + " }\n";
    }
    shell_.write("edited.repro", edited);
    return seedbed("replay edited.repro --json").json();
  }

  Shell shell_;
};

TEST_F(Explain, NamesTheOneCrashAmongHundredsOfFaults) {
  seedbed("run " + kOldTerm + " --record run.repro --json");
  const Json found = explain("run.repro");
  EXPECT_EQ(found["check"], "CommitTermRule");
  EXPECT_GT(found["fault_count"], 200);
  Json decisive = Json::array();
  for (const Json& fault : found["faults"]) {
    if (fault["decisive"] == true) decisive.push_back(fault);
  }
  ASSERT_EQ(decisive.size(), 1u) << decisive;
  EXPECT_TRUE(has(decisive[0]["line"], "crash n2 (LEADER t1) from 1.067 s")) << decisive;
  EXPECT_EQ(decisive[0]["without"], "pass");
  EXPECT_EQ(decisive[0]["necessary"], true);
  EXPECT_TRUE(has(found["summary"].dump(), "Without it the run passes")) << found["summary"];
  EXPECT_EQ(replay_edited(found, "decisive", /*keeps_flagged=*/false)["verdict"], "pass");
  EXPECT_EQ(replay_edited(found, "sufficient", /*keeps_flagged=*/true)["check"], "CommitTermRule");

  const Json& point = found["point_of_no_return"];
  EXPECT_GE(point["time_ms"], decisive[0]["begin_ms"]);
  EXPECT_LE(point["time_ms"], found["failure_ms"]);
  EXPECT_GT(point["after"], point["before"]);
  EXPECT_FALSE(point["events"].empty());
  for (const Json& sample : found["likelihood"]) {
    if (sample["time_ms"] > decisive[0]["begin_ms"]) break;
    EXPECT_LT(sample["failed"].get<int>() * 4, sample["runs"].get<int>()) << sample;
  }
}

TEST_F(Explain, CallsAFaultSufficientIfTheRunAlsoFailsWithoutIt) {
  const Json found =
      explain("raft/everything --seed 1 --mutant raft.b18-snapshot-without-configuration");
  EXPECT_TRUE(has(found["summary"].dump(), "Other faults can do the same")) << found["summary"];
  for (const Json& fault : found["faults"]) {
    if (fault["decisive"] == false) continue;
    EXPECT_EQ(fault["sufficient"], true);
    EXPECT_EQ(fault["necessary"], false);
  }
}

TEST_F(Explain, GivesTheSameAnswerForASeedAndItsTrace) {
  seedbed("run " + kOldTerm + " --trace run.trace --json");
  EXPECT_EQ(explain(kOldTerm), explain("run.trace"));
}

TEST_F(Explain, WritesThePassingRunAndThePage) {
  const Json found = explain("raft.b01-commit-old-term --passing pass.repro --html why.html");
  const Json& nearest = found["nearest_pass"];
  EXPECT_LE(nearest["time_ms"], found["failure_ms"]);
  EXPECT_NE(nearest["failing"], nearest["passing"]);
  const Ran passing = seedbed("replay pass.repro --json");
  EXPECT_TRUE(passing.json()["stale"].empty());
  // The shrunk run has no final operations, without which progress cannot be judged.
  EXPECT_EQ(passing.json()["verdict"], "inconclusive");
  EXPECT_EQ(passing.json()["check"], "Progress");
  EXPECT_TRUE(shell_.read("why.html").size() > 10'000);
}

TEST_F(Explain, BlamesNeitherAFaultNorAMomentForABugThatEverySeedShows) {
  seedbed("run raft/crashes --seed 1 --mutant raft.b10-vote-before-sync --record run.repro --json");
  const Json found = explain("run.repro");
  EXPECT_EQ(found["faults_needed"], false);
  EXPECT_TRUE(found["faults"].empty());
  EXPECT_TRUE(found["point_of_no_return"].is_null());
  EXPECT_EQ(replay_edited(found, "sufficient", /*keeps_flagged=*/true)["check"], found["check"]);
}

// After a branch the run differs from that of the seed, so futures that dropped the branch would
// never lead to the failure.
TEST_F(Explain, KeepsTheBranchesOfAReproducer) {
  seedbed("run " + kOldTerm + " --record run.repro --json");
  const std::string recorded = shell_.read("run.repro");
  bool fails = false;
  for (int seed = 1; seed <= 20 && !fails; ++seed) {
    std::string text = recorded;
    text.insert(text.find("script {\n") + 9,
                "  branch { from: \"1.1s\" seed: " + std::to_string(seed) + " }\n");
    shell_.write("run.repro", text);
    fails = seedbed("replay run.repro --json").json()["check"] == "CommitTermRule";
  }
  ASSERT_TRUE(fails);
  const Json found = explain("run.repro");
  EXPECT_EQ(replay_edited(found, "decisive", /*keeps_flagged=*/false)["verdict"], "pass");
  const Json& samples = found["likelihood"];
  EXPECT_GT(samples[samples.size() - 2]["failed"], 0) << samples;
}

TEST_F(Explain, ExplainsAProgramWithoutSnapshots) {
  shell_.write("wrong.sh", R"(#!/bin/sh
read -r init
exit 3
)");
  const Ran ran = seedbed("explain maelstrom/echo --command 'sh wrong.sh' --seed 1 --time 1h");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_TRUE(has(ran.out, "No fault is needed")) << ran.out;
  EXPECT_TRUE(has(ran.out, "without snapshots")) << ran.out;
}

TEST_F(Explain, SaysThatAPassingRunHasNothingToExplain) {
  const Ran ran = seedbed("explain raft/calm --seed 1 --time 1h");
  EXPECT_EQ(ran.code, 5);
  EXPECT_TRUE(has(ran.out, "nothing to explain")) << ran.out;
  EXPECT_EQ(seedbed("explain raft/calm --seed 1 --time 1h --json").json()["verdict"], "pass");
}

TEST_F(Explain, NamesTheCauseOfBadInput) {
  const auto is_refused = [&](const std::string& arguments, const std::string& cause) {
    const Ran ran = seedbed("explain " + arguments);
    EXPECT_EQ(ran.code, 4) << arguments;
    EXPECT_TRUE(has(ran.err, cause)) << ran.err;
  };
  shell_.write("empty.repro", "");
  is_refused("raft/calm", "say which run with --seed");
  is_refused("empty.repro", "is it a reproducer?");
  is_refused("missing.repro", "missing.repro");
  is_refused("raft.b01-commit-old-term --seed 3", "has its own");
  is_refused("raft.b01-commit-old-term --set servers=3", "has its own scenario");
  is_refused("raft.b01-commit-old-term --effort 0", "--effort");
}

}  // namespace
}  // namespace seedbed
