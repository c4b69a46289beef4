// A run of programs depends only on its arguments, whatever this process has run before.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <vector>

#include "protocols/servers/spec.h"
#include "sim/driver/bundle/packing.h"
#include "sim/driver/cycle.h"
#include "sim/driver/flaky/search.h"
#include "sim/driver/test/test_plan.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/os/process/forked.h"
#include "sim/os/supervisor/guest.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

// The project is a script that fails, with its reproducer.
class Driver : public testing::Test {
 protected:
  void SetUp() override {
    if (!guest::support().obstacle.empty()) GTEST_SKIP() << guest::support().obstacle;
    setenv("XDG_CACHE_HOME", shell.path("cache").c_str(), 1);
    scenario.data.set_directory(shell.path(""));
    shell.write("job.sh", "echo first; exit 3\n");
    const CommandResult found = search_for_failure(
        scenario, {.hunt = {.seeds = 1}, .record = shell.path("a.repro")}, context);
    ASSERT_EQ(found.outcome, SearchOutcome::kFinding) << found.headline;
  }

  StoredReproducer stored(const std::string& name) const {
    return read_stored(shell.path(name), protocols);
  }
  RunResult repeat(const std::string& name) const {
    Runner runner;
    return replay(runner, prepare_replay(stored(name), {}, context).reproducer);
  }

  Shell shell;
  const std::vector<ProtocolSpec> protocols{servers::spec()};
  const DriverContext context{.protocols = protocols};
  Scenario scenario = parse_scenario(R"(
      protocol: "servers" command: "sh job.sh" role { name: "job" }
      options { exec { time_limit_ms: 9000 output_limit_mib: 1 } })",
                                     "job", "job", protocols);
};

TEST_F(Driver, ABundleAndTheHostTakeTurnsInOneProcess) {
  ASSERT_EQ(*result_in_fork([&] {
    return pack_bundle(stored("a.repro"), shell.path("a.bundle"), {}, context).path;
  }),
            shell.path("a.bundle"));
  shell.write("job.sh", "echo second; exit 4\n");
  const auto from_bundle = [&] {
    const RunResult result = repeat("a.bundle");
    return fmt::format("{} {}", result.diagnosis.output, result.trace_hash);
  };
  const auto on_host = [&] {
    const CampaignResult hunt = Cycle(context).hunt({.scenarios = {scenario}, .seeds = 2});
    return fmt::format("{} {}", hunt.findings.at(0).diagnosis.output, repeat("a.repro").trace_hash);
  };
  const std::string packed = *result_in_fork(from_bundle);
  const std::string present = *result_in_fork(on_host);
  EXPECT_TRUE(packed.starts_with("first ")) << packed;
  EXPECT_TRUE(present.starts_with("second ")) << present;

  EXPECT_EQ(from_bundle(), packed);
  EXPECT_EQ(on_host(), present);
  EXPECT_EQ(from_bundle(), packed);
  EXPECT_EQ(Cycle(context).replay(stored("a.bundle"), {}).result.run.diagnosis.output, "second");
}

TEST_F(Driver, RestoredVariablesReachOnlyTheirOwnReplay) {
  shell.write("job.sh", "echo \"[$RUST_LOG]\"; exit 3\n");
  StoredReproducer with_variable = stored("a.repro");
  with_variable.reproducer.manifest.add_value("RUST_LOG=recorded");
  const KeptResult kept = Cycle(context).replay(with_variable, {});
  EXPECT_EQ(kept.result.run.diagnosis.output, "[recorded]");
  EXPECT_EQ(kept.restored, std::vector<std::string>{"RUST_LOG"});
  EXPECT_NE(Runner().run(scenario, 1).diagnosis.output, "[recorded]");
}

TEST_F(Driver, AResultKeepsItsOutputAfterLaterRuns) {
  const RunResult first = repeat("a.repro");
  shell.write("job.sh", "echo other; exit 3\n");
  const RunResult second = repeat("a.repro");
  EXPECT_NE(
      compare_bytes(output_of_run(scenario, first), output_of_run(scenario, second)).difference,
      "");
}

TEST_F(Driver, ATestStopsAtAKeptReproducerThatFailsInAnyWay) {
  const TestPlan plan{.hunt = {.scenarios = {scenario}, .seeds = 1}, .folder = shell.path("")};
  EXPECT_TRUE(run_test_cycle(plan, context).replays.at(0).what.starts_with("is back"));
  shell.write("job.sh", "exit 4\n");
  const TestResult other = run_test_cycle(plan, context);
  EXPECT_EQ(other.outcome, TestOutcome::kRegression);
  EXPECT_TRUE(other.replays.at(0).what.starts_with("fails in another way"));
  EXPECT_FALSE(other.hunted.has_value());
  shell.write("job.sh", "exit 0\n");
  EXPECT_EQ(run_test_cycle(plan, context).replays.at(0).what, "stays fixed");
}

}  // namespace
}  // namespace seedbed
