// seedbed choose, as a user runs it.
#include <gtest/gtest.h>

#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/places/places.h"
#include "tests/shell/shell.h"
#include "tools/cli/choose/rules.h"

namespace seedbed {
namespace {

class Choose : public ::testing::Test {
 protected:
  Ran seedbed(const std::string& words) const {
    return shell.run(program("seedbed") + " " + words);
  }
  Ran ask(const std::string& words) const {
    return seedbed("choose --seeds 1 --set workload.operations=300 --set limits.settle_ms=2000 " +
                   words);
  }
  static bool has(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
  }

  Shell shell;
};

TEST_F(Choose, TheCommandOfEachFigureRepeatsIt) {
  const nlohmann::json answer =
      ask("--transactions --caching --set network.latency_mean_us=2000 --json").json();
  size_t figures = 0;
  for (const auto& comparison : answer["evidence"]) {
    for (const auto& system : comparison["systems"]) {
      for (const auto& [name, figure] : system["figures"].items()) {
        const std::string command = figure["command"];
        ASSERT_TRUE(figure["value"].is_number()) << command;
        EXPECT_EQ(shell.run(command + " --json").json()[0]["measures"][name], figure["value"])
            << command;
        ++figures;
      }
    }
  }
  EXPECT_EQ(figures, 3 * choose::transactional_systems().size() + 5 * choose::all_systems().size());
}

TEST_F(Choose, TheCommandsBelowTheTablePrintItsFigures) {
  const Ran ran = ask("--transactions");
  EXPECT_EQ(ran.code, 0) << ran.out;
  std::string repeated;
  std::vector<std::string> figures;
  std::istringstream lines(ran.out);
  for (std::string line; std::getline(lines, line);) {
    if (has(line, " compare ")) repeated += shell.run(line).out;
    std::istringstream cells(line);
    for (std::string cell; std::getline(cells, cell, '|');) {
      if (has(cell, " ms") || has(cell, " %"))
        figures.push_back(cell.substr(0, cell.find_last_not_of(' ') + 1));
    }
  }
  EXPECT_EQ(figures.size(), 3 * choose::transactional_systems().size());
  for (const std::string& figure : figures) EXPECT_TRUE(has(repeated, figure)) << figure;
}

// The workload, network, disks and faults follow the blank line of each file.
TEST_F(Choose, CandidatesDifferOnlyInTheirSystem) {
  std::set<std::string> conditions;
  std::set<std::string> fault_plans;
  for (const std::string& system : choose::all_systems()) {
    const std::string text =
        shell.read(repository() + "/scenarios/choose/" + system + ".textproto");
    conditions.insert(text.substr(text.find("\n\n")));
    ASSERT_EQ(
        seedbed("run choose/" + system + " --seed 3 --set workload.operations=50 --trace run.trace")
            .code,
        0)
        << system;
    fault_plans.insert(seedbed("show run.trace | grep 'fault .* begins'").out);
  }
  EXPECT_EQ(conditions.size(), 1U);
  EXPECT_EQ(fault_plans.size(), 1U);
  EXPECT_TRUE(has(*fault_plans.begin(), "partition")) << *fault_plans.begin();
}

TEST_F(Choose, RunsShowWhatEachApproachGivesUp) {
  const Ran ran = seedbed("choose --available --allow-stale-reads --json");
  EXPECT_EQ(ran.code, 0);
  const nlohmann::json answer = ran.json();
  EXPECT_EQ(answer["parts"][0]["met_by"], nlohmann::json::array({"dynamo"}));
  nlohmann::json by_name;
  for (const auto& system : answer["evidence"][0]["systems"])
    by_name[system["system"].get<std::string>()] = system;
  EXPECT_GT(by_name["dynamo"]["figures"]["stale-reads"]["value"], 0);
  EXPECT_EQ(by_name["raft"]["figures"]["stale-reads"]["value"], 0);
  EXPECT_EQ(by_name["raft"]["fails_on"], nlohmann::json::array({"availability"}));
  EXPECT_TRUE(has(by_name["redis_cluster"]["fails_on"].dump(), "lost writes"));
}

TEST_F(Choose, ContradictionsComeFirst) {
  const Ran ran = seedbed("choose --seeds 1 --available");
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(ran.out.starts_with("Contradictory requirements: --available and no")) << ran.out;
  EXPECT_TRUE(has(ran.out, "dynamo fails on stale reads")) << ran.out;
}

TEST_F(Choose, ALatencyBoundIsHeldAgainstTheRuns) {
  const std::string needs = "--transactions --sql --max-latency ";
  EXPECT_EQ(ask(needs + "2s").code, 0);
  const Ran none = ask(needs + "1ms");
  EXPECT_EQ(none.code, 1);
  EXPECT_TRUE(has(none.out, "No candidate meets the latency bound of 1.00 ms")) << none.out;

  // Raft, which has no SQL, is the fastest of the transactional systems.
  const nlohmann::json raft = ask("--transactions --json").json()["evidence"][0]["systems"][2];
  const std::string bound = std::to_string(raft["figures"]["warm-p99"]["value"].get<int64_t>());
  const Ran other = ask(needs + bound + "ns");
  EXPECT_EQ(other.code, 1);
  EXPECT_TRUE(has(other.out, "No system of this approach meets")) << other.out;
}

TEST_F(Choose, ASystemWhoseTimeoutsDoNotFitTheNetworkIsNotRecommended) {
  const Ran ran = ask("--caching --allow-lost-writes --set network.latency_mean_us=50000 --json");
  EXPECT_EQ(ran.json()["parts"][0]["met_by"], nlohmann::json::array({"redis_cluster"}));
  EXPECT_TRUE(has(ran.out, "broken assumptions")) << ran.out;
}

TEST_F(Choose, InconclusiveRunsMeetNoRequirement) {
  const Ran ran = ask("--transactions --set limits.events=100");
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.out, "raft fails on inconclusive runs")) << ran.out;
}

TEST_F(Choose, BadInputIsNamed) {
  EXPECT_TRUE(is_one_error(ask("--max-latency 20").err, "as in 20ms"));
  EXPECT_TRUE(is_one_error(ask("--max-latency 0ms").err, "positive"));
  EXPECT_TRUE(is_one_error(ask("--transaction").err, "--transactions"));
  EXPECT_TRUE(is_one_error(ask("--set netwrk.loss_permille=1").err, "netwrk"));
  EXPECT_TRUE(is_one_error(seedbed("choose --seeds 0").err, "empty range"));
}

TEST_F(Choose, FlagsAreCompleted) {
  EXPECT_EQ(seedbed("completion --words choose --allow").out,
            "--allow-stale-reads\n--allow-lost-writes\n");
}

}  // namespace
}  // namespace seedbed
