// seedbed compare with --sweep, --measure and --plot.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

TEST(CompareSweep, MeasuresEveryPointOfTheGrid) {
  const Shell shell;
  const std::string command =
      "seedbed compare kv/calm --seeds 2 --sweep network.latency_min_us,network.latency_max_us="
      "1ms,3ms --sweep network.serialize=false,true --measure p50:get --measure ok";
  const auto json = shell.run(command + " --json").json();
  ASSERT_EQ(json.size(), 4u);
  EXPECT_EQ(json[1]["point"]["network.latency_max_us"], 3000);
  EXPECT_EQ(json[2]["point"]["network.serialize"], true);
  EXPECT_EQ(json[0]["measures"]["p50:get"], 2e6);
  EXPECT_EQ(json[1]["measures"]["p50:get"], 6e6);
  EXPECT_EQ(json[1]["verdicts"]["pass"], 2);
  const Ran ran = shell.run(command);
  EXPECT_TRUE(has(ran.out, "| true              | 6.00 ms | 100 % | pass 2 ")) << ran.out;
  EXPECT_EQ(without_progress(ran.err), "");
}

TEST(CompareSweep, APointIsWhatTheSameSettingMeasures) {
  const Shell shell;
  const std::string command = "seedbed compare kv/faults --seeds 3 --json ";
  const auto swept = shell.run(command + "--sweep clients=1,5").json().at(1);
  const auto alone = shell.run(command + "--set clients=5").json().at(0);
  for (const auto& [field, value] : alone.items()) EXPECT_EQ(swept[field], value) << field;
}

TEST(CompareSweep, CountsAProbePerRunAndPerOperation) {
  const auto point =
      Shell()
          .run(
              "seedbed compare kv/calm --seeds 4 --json --measure probe:kv.overwrite "
              "--measure share:kv.overwrite/put --measure probe:kv.never")
          .json()
          .at(0);
  const double reached = 4 * point["measures"]["probe:kv.overwrite"].get<double>();
  EXPECT_GT(reached, 0);
  EXPECT_DOUBLE_EQ(point["measures"]["share:kv.overwrite/put"].get<double>(),
                   100 * reached / point["operations"]["put"]["asked"].get<double>());
  EXPECT_EQ(point["measures"]["probe:kv.never"], 0);
}

TEST(CompareSweep, TitleAndLabelOfAPlotStayText) {
  const Shell shell;
  const std::string command = "seedbed compare kv/calm --seeds 1 --title '<b>' --x-label 'a & b'";
  EXPECT_TRUE(is_one_error(shell.run(command).err, "--plot"));
  ASSERT_EQ(shell.run(command + " --plot a.svg").code, 0);
  EXPECT_TRUE(has(shell.read("a.svg"), "&lt;b&gt;"));
  EXPECT_TRUE(has(shell.read("a.svg"), "a &amp; b"));
}

TEST(CompareSweep, WritesTheSamePlotEveryTime) {
  const Shell shell;
  const std::string command =
      "seedbed compare kv/calm kv/faults --seeds 2 --sweep clients=1..3 "
      "--sweep workload.keys=1,2 --plot ";
  ASSERT_EQ(shell.run(command + "a.svg && " + command + "b.svg").code, 0);
  const std::string svg = shell.read("a.svg");
  EXPECT_EQ(svg, shell.read("b.svg"));
  EXPECT_TRUE(has(svg, ">kv/faults, workload.keys=2</text>"));
  EXPECT_TRUE(has(svg, " at kv/calm, clients=3, workload.keys=1 (pass 2)</title>"));
  EXPECT_TRUE(has(svg, ">99th percentile of latency"));
  EXPECT_FALSE(has(svg, "<circle")) << "no run failed";
}

TEST(CompareSweep, APlotWithoutASweepLeavesTheTablesAsTheyAre) {
  const Shell shell;
  const std::string command = "seedbed compare kv/calm kv/faults --seeds 2";
  EXPECT_EQ(shell.run(command + " --plot a.svg").out, shell.run(command).out);
  EXPECT_TRUE(has(shell.read("a.svg"), ">kv/faults</text>"));
}

TEST(CompareSweep, ShowsViolationsAndHowToRepeatThem) {
  const Shell shell;
  const std::string command =
      "seedbed compare kv/calm --seeds 2 --mutant kv.forgetful --sweep workload.operations=3,90 "
      "--set workload.final_operations=0 --measure broken:Linearizable";
  const auto json = shell.run(command + " --json --plot a.svg").json();
  EXPECT_EQ(json[0]["reproduce"], nullptr);
  EXPECT_EQ(json[1]["measures"]["broken:Linearizable"], 100);
  const auto reproduce = json[1]["reproduce"].get<std::string>();
  EXPECT_TRUE(has(reproduce, "--set workload.operations=90"));
  EXPECT_TRUE(shell.run(reproduce).out.starts_with("VIOLATION"));
  EXPECT_TRUE(has(shell.run(command).out, reproduce));
  EXPECT_TRUE(has(shell.read("a.svg"), "some runs ended in a violation"));
}

TEST(CompareSweep, APointWithoutDataIsNotZero) {
  const Ran ran =
      Shell().run("seedbed compare kv/calm --seeds 1 --mutant kv.deaf --sweep clients=1 --json");
  EXPECT_EQ(ran.json()[0]["measures"]["p50"], nullptr);
  EXPECT_EQ(ran.json()[0]["measures"]["ok"], 0);
  EXPECT_TRUE(has(ran.err, "no run had data for the measure p50")) << ran.err;
}

// A run of kv.abort would end the program.
TEST(CompareSweep, RefusesBadInputBeforeTheFirstRunAndKeepsTheOldPlot) {
  const Shell shell;
  shell.write("old.svg", "old");
  const std::vector<std::pair<std::string, std::string>> cases{
      {"--plot old.svg --sweep clints=1", "did you mean 'clients'"},
      {"--plot old.svg --sweep clients=1,2,0", "kv/calm with clients=0: "},
      {"--plot old.svg --measure probe:kv.overwrit", "did you mean 'kv.overwrite'"},
      {"--plot old.svg --measure broken:Progres", "did you mean 'Progress'"},
      {"--plot old.svg --measure span:doubt", "reports spans"},
      {"--plot old.svg --sweep zones=1 --sweep clients=1..43", "at most 42 series"},
      {"--plot absent/a.svg", "cannot be written"},
      {"--plot a.png", "ends in .svg"}};
  const std::string command = "seedbed compare kv/calm --mutant kv.abort ";
  for (const auto& [arguments, error] : cases) {
    const Ran ran = shell.run(command + arguments);
    EXPECT_EQ(ran.code, 4) << arguments;
    EXPECT_TRUE(is_one_error(ran.err, error));
  }
  EXPECT_EQ(shell.run(command + "--plot old.svg --seeds 0").code, 4);
  EXPECT_EQ(shell.read("old.svg"), "old");
  EXPECT_EQ(shell.run("ls").out, "bin\nold.svg\n");
}

TEST(CompareSweep, FindsAMisspeltFunctionWithoutRunningTheSweep) {
  const Ran ran = Shell().run("seedbed compare kv/calm --seeds 1000000000 --measure p99:gte");
  EXPECT_TRUE(is_one_error(ran.err, "did you mean 'get'"));
}

TEST(CompareSweep, AnInterruptKeepsWhatWasMeasured) {
  const Shell shell;
  const Ran ran = shell.run(
      "signal_when INT 'has_computed 1000' seedbed compare kv/calm --seeds 1000000000 "
      "--sweep clients=1,2 --plot a.svg --json");
  EXPECT_EQ(ran.code, 130);
  ASSERT_EQ(ran.json().size(), 1u);
  EXPECT_GT(ran.json()[0]["runs"], 0);
  EXPECT_TRUE(has(shell.read("a.svg"), "Interrupted: 0 of 2 points have all their seeds."));
}

TEST(CompareSweep, ShellsCompleteMeasures) {
  EXPECT_EQ(Shell().run("seedbed completion --words compare --measure thr").out, "throughput\n");
}

}  // namespace
}  // namespace seedbed
