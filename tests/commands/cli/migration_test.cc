// seedbed analyze migration, and the measures of compare that need spans or components. The
// protocols are those of program/mover.cc.
#include <gtest/gtest.h>

#include <string>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

class MoverProgram : public ::testing::Test {
 protected:
  // `systems` is the part of the scenario that names protocols.
  void record(const std::string& systems) {
    shell_.write("s.textproto",
                 systems +
                     " workload { kind: 'register' operations: 300 keys: 2 final_operations: 0 "
                     "think_ms { min: 20 max: 40 } } faults { end_ms: 9000 }");
    const Ran ran = run("run s.textproto --seed 1 --trace t");
    ASSERT_EQ(ran.code, 0) << ran.out << ran.err;
  }
  Ran run(const std::string& words) const {
    return shell_.run(program("mover_program") + " " + words);
  }

  Shell shell_;
};

TEST_F(MoverProgram, AnalyzeGivesTheScheduleOfTheMigrationAndItsCost) {
  record("protocol: 'mover' servers: 1");
  const auto json = run("analyze migration t --json").json();
  EXPECT_EQ(json["migrations"], nlohmann::json::parse(R"([{"migration": "move",
      "outcome": "completed", "begin_us": 1000000, "length_us": 1200000, "write_pause_us": 300000,
      "bytes_moved": 4500, "rows_moved": 45}])"));
  ASSERT_EQ(json["phases"].size(), 4u);
  EXPECT_EQ(json["phases"][0], nlohmann::json::parse(R"({"migration": "move", "phase": "copy",
      "begin_us": 1000000, "length_us": 600000, "bytes_moved": 4000, "rows_moved": 40})"));
  ASSERT_EQ(json["periods"].size(), 6u);
  int calls = 0;
  for (const auto& row : json["periods"]) {
    calls += row["calls"].get<int>();
    const bool is_paused = row["period"] == "during" && row["kind"] == "write";
    EXPECT_EQ(row["longest_us"] > 200'000, is_paused) << row;
    EXPECT_EQ(row["ok_percent"], 100) << row;
  }
  EXPECT_EQ(calls, 300);
}

TEST_F(MoverProgram, AnalyzePrintsTablesAndPlots) {
  record("protocol: 'mover' servers: 1");
  const Ran ran = run("analyze migration t --plot a.svg");
  EXPECT_EQ(ran.code, 0);
  EXPECT_NE(ran.out.find("  move       catch up  1,600,000    200,000 "), std::string::npos)
      << ran.out;
  EXPECT_NE(shell_.read("a.svg").find("<title>move: writes paused for 300 ms</title>"),
            std::string::npos);
}

TEST_F(MoverProgram, AnalyzeKeepsTheMigrationsOfComponentsApart) {
  record(
      "servers: 1 component { name: 'a' protocol: 'mover' } component { name: 'b' protocol: "
      "'mover' }");
  const auto migrations = run("analyze migration t --json").json()["migrations"];
  ASSERT_EQ(migrations.size(), 2u);
  EXPECT_EQ(migrations[1]["migration"], "b:move");
  EXPECT_EQ(migrations[1]["bytes_moved"], 4500);
}

TEST_F(MoverProgram, OperationsOfServersAreNotCountedAsThoseOfClients) {
  record(
      "servers: 2 component { name: 'db' protocol: 'mover' server: 1 } "
      "component { name: 'web' protocol: 'front' server: 2 uses: 'db' }");
  EXPECT_TRUE(run("analyze migration t").out.starts_with("1 migration, 300 operations."));
  const auto measures =
      run("compare s.textproto --seeds 1 --json --sweep 'component[web].clients=1' --set "
          "network.latency_min_us=1000 --set network.latency_max_us=1000 --measure p10 --measure "
          "p10:db:get")
          .json()[0]["measures"];
  EXPECT_EQ(measures["p10:db:get"], 2e6);
  EXPECT_EQ(measures["p10"], 4e6);
}

TEST_F(MoverProgram, AnalyzeSaysWhyItHasNothingToShow) {
  record("protocol: 'kv' servers: 1");
  shell_.write("old.svg", "old");
  const Ran ran = run("analyze migration t --json --plot old.svg");
  EXPECT_EQ(ran.code, 5);
  EXPECT_NE(ran.err.find("t has no migration"), std::string::npos) << ran.err;
  EXPECT_TRUE(ran.json()["migrations"].empty());
  EXPECT_EQ(shell_.read("old.svg"), "old");
  EXPECT_TRUE(is_one_error(run("analyze migration s.textproto").err, "only a trace"));
  EXPECT_TRUE(is_one_error(run("analyze state t --plot a.svg").err, "only `analyze migration`"));
  shell_.write("cut", shell_.read("t").substr(0, shell_.read("t").size() - 40));
  EXPECT_TRUE(is_one_error(run("analyze migration cut").err, "cut off"));
}

TEST_F(MoverProgram, CompareMeasuresSpans) {
  record("protocol: 'mover' servers: 1");
  const std::string command = "compare s.textproto --seeds 1 --sweep clients=2 --measure ";
  EXPECT_EQ(run(command + "span:copy --json").json()[0]["measures"]["span:copy"], 6e8);
  EXPECT_TRUE(is_one_error(run(command + "span:copi").err, "did you mean 'copy'"));
}

}  // namespace
}  // namespace seedbed
