// Spanner as the testbed runs it: by scenario and seed.
#include <gtest/gtest.h>

#include <initializer_list>
#include <set>
#include <string>

#include "protocols/spanner/spanner.pb.h"
#include "protocols/spanner/spec.h"
#include "tests/commands/mutants/tables.h"
#include "tests/storm.h"

namespace seedbed::spanner {
namespace {

constexpr std::string_view kStorm = R"(
  description: "servers crash and abdicate, the network splits, and a time master lies"
  protocol: "spanner"
  options { lying_masters: 1 snapshot_entries: 20 past_reads_percent: 30 retention_ms: 300 }
  servers: 4
  clients: 4
  workload { kind: "bank" operations: 80 keys: 5 final_operations: 12 minimum_ok_percent: 20
             think_ms { min: 0 max: 80 } }
  network { loss_permille { max: 20 } duplicate_permille { max: 60 } }
  clocks { max_offset_ms: 10000 max_drift_ppm: 2000 sync_period_ms { min: 200 max: 1000 } }
  faults {
    end_ms: 3000
    dose { fault: "isolate_leader" slots: 3 duration_ms { min: 200 max: 800 } }
    dose { fault: "crash" slots: 4 duration_ms { min: 10 max: 500 } }
    dose { fault: "transfer_leadership" slots: 6 }
  }
  limits { settle_ms: 4000 }
)";

class ScenarioTest : public StormTest {
 protected:
  ScenarioTest() : StormTest(spec(), kStorm) {}

  Scenario load(const std::string& name, std::initializer_list<std::string> fields = {}) const {
    Scenario scenario = load_scenario("spanner/" + name, protocols);
    for (const std::string& field : fields) set_field(scenario, field);
    return scenario;
  }

  // How often the probes whose names end like that were reached.
  static uint64_t reached(const RunResult& result, std::string_view probe) {
    uint64_t sum = 0;
    for (const auto& [name, count] : result.probes) sum += name.ends_with(probe) ? count : 0;
    return sum;
  }
};

TEST_F(ScenarioTest, EveryWorkloadPassesAStorm) {
  for (const std::string& workload : protocols[0].workloads) {
    expect_passes(storm({"workload.kind=" + workload}), 3);
  }
}

TEST_F(ScenarioTest, WithoutCommitWaitALaterTransactionGetsAnEarlierTimestamp) {
  expect_passes(load("two_clocks"), 3);
  const RunResult result = runner.run(with("spanner.no-commit-wait", load("two_clocks")), 1);
  EXPECT_EQ(result.reason_check, "ExternalConsistency");
  EXPECT_NE(result.reason.find("was acknowledged at true time"), std::string::npos);
}

TEST_F(ScenarioTest, ABrokenClockGivesStaleReadsButNoBrokenSnapshot) {
  std::set<std::string> excused;
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    const RunResult result = runner.run(load("broken_clock"), seed);
    EXPECT_NE(result.verdict, Verdict::kViolation) << result.reason;
    for (const CheckResult& check : result.checks) {
      if (check.weakness == "SPN-A1") excused.insert(check.name);
    }
  }
  EXPECT_TRUE(excused.contains("StrictSerializable"));
  EXPECT_FALSE(excused.contains("SnapshotReads"));
}

TEST_F(ScenarioTest, WoundWaitResolvesEveryDeadlockWithoutATimeout) {
  const RunResult result = runner.run(
      load("calm", {"clients=8", "workload.think_ms=0..1", "options.lying_masters=0"}), 1);
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
  EXPECT_GT(reached(result, "spanner.prepared_wounded"), 0u);
  EXPECT_EQ(reached(result, "spanner.timed_out"), 0u);
}

// The checks are told another timeout than the servers and clients have.
TEST_F(ScenarioTest, MissingKeepAlivesAndEarlyTimeoutsAreNoticed) {
  Scenario scenario = storm({"options.check_aborts=true", "options.transaction_timeout_ms=400"});
  expect_passes(scenario, 3);
  wire::Options options;
  int32_t told_ms = 0;
  ProtocolSpec misled = protocols[0];
  for (CheckSpec& check : misled.checks) {
    if (check.name != "KeepAlives" && check.name != "AbortsJustified") continue;
    check.make = [&, make = check.make](seedbed::Setup setup) {
      options = setup.options_as<wire::Options>();
      options.set_transaction_timeout_ms(told_ms);
      setup.options = &options;
      return make(setup);
    };
  }
  scenario.protocol = &misled;
  told_ms = 100;
  EXPECT_GT(broken(scenario, "KeepAlives", 10), 0u);
  told_ms = 60'000;
  EXPECT_GT(broken(scenario, "AbortsJustified", 10), 0u);
}

TEST_F(ScenarioTest, RangeLocksEndWithoutATimeout) {
  const RunResult result =
      runner.run(load("scans", {"clients=6", "workload.think_ms=0..1", "options.replicas=1"}), 1);
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
  EXPECT_GT(reached(result, "spanner.range_lock_extended"), 0u);
  EXPECT_EQ(reached(result, "spanner.timed_out"), 0u);
}

TEST_F(ScenarioTest, ClientsSeeAPhantomIfOnlyRowsAreLocked) {
  const ProtocolSpec by_clients = judged_by(Evidence::kClients, protocols[0]);
  Scenario scenario = with("spanner.locks-rows-only", load("scans"));
  scenario.protocol = &by_clients;
  EXPECT_EQ(runner.run(scenario, 1).reason_check, "NoPhantoms");
}

TEST_F(ScenarioTest, APreparedTransactionSurvivesItsLeader) {
  uint64_t resumed = 0;
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const RunResult result = runner.run(load("crashes"), seed);
    EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
    resumed += reached(result, "spanner.prepared_resumed");
  }
  EXPECT_GT(resumed, 0u);
}

TEST_F(ScenarioTest, ImpossibleOptionsAreRefused) {
  for (const std::string field : {"options.lying_masters=2", "options.time_masters=5",
                                  "options.replicas=5", "clocks.declared_drift_ppm=100"}) {
    EXPECT_THROW(storm({field}), ConfigError) << field;
  }
}

}  // namespace
}  // namespace seedbed::spanner
