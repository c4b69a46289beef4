// Resharding as the testbed runs it.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <string>

#include "protocols/sharding/spec.h"
#include "sim/check/payload.h"
#include "sim/run/components/embedded.h"
#include "sim/world/migration_report.pb.h"
#include "tests/storm.h"

namespace seedbed::sharding {
namespace {

constexpr std::string_view kShort = R"(
  protocol: "sharding"
  options { [type.googleapis.com/seedbed.sharding.wire.Options] {
    interval_ms: 300 chunk_rows: 2 snapshot_entries: 8 changes: "split merge" } }
  servers: 4
  clients: 3
  workload { kind: "append" operations: 90 keys: 12 think_ms { min: 0 max: 100 } }
  faults { end_ms: 2500 }
  limits { settle_ms: 2000 }
)";

uint64_t times(const RunResult& result, std::string_view probe) {
  for (const auto& [name, count] : result.probes) {
    if (name == probe) return count;
  }
  return 0;
}

class ShardingTest : public StormTest {
 protected:
  ShardingTest() : StormTest(spec(), kShort) {}
};

// Each of the two changes is one move, and has ten records.
TEST_F(ShardingTest, TheCoordinatorResumesAfterACrashAtEveryRecord) {
  for (int record = 1; record <= 20; ++record) {
    const RunResult result =
        runner.run(storm({fmt::format("options.crash_after_record={}", record)}), 1);
    EXPECT_EQ(result.verdict, Verdict::kPass) << record << ": " << result.reason;
    EXPECT_EQ(times(result, "config:mover.switched"), 2U) << record;
  }
}

TEST_F(ShardingTest, AnAbortedShardIsRetired) {
  const RunResult result =
      runner.run(storm({"options.changes=add", "options.roll_back_after=CUTOVER"}), 1);
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
  EXPECT_EQ(times(result, "config:mover.switched"), 0U);
  EXPECT_EQ(times(result, "sharding.shard_retired"), 3U);
}

TEST_F(ShardingTest, AFifthShardTakesAboutAFifthOfTheKeys) {
  struct Rows final : EventSink {
    void on_event(const TraceEvent& event) override {
      const auto* report = payload_as<world::MigrationReport>(without_component(event));
      if (report != nullptr) moved += report->rows_moved();
    }
    uint64_t moved = 0;
  };
  // The same writes each time, all before the change.
  const auto rows_moved = [&](const std::string& shards, const std::string& changes) {
    Rows rows;
    const Scenario scenario =
        storm({changes, shards, "options.virtual_nodes=64", "options.interval_ms=2500",
               "options.chunk_rows=32", "workload.keys=400", "workload.operations=450",
               "workload.think_ms=0..1"});
    EXPECT_EQ(runner.run(scenario, 1, {.watchers = {&rows}}).verdict, Verdict::kPass);
    return static_cast<double>(rows.moved);
  };
  const double half = rows_moved("options.shards=1", "options.changes=split");
  ASSERT_GT(half, 50);
  EXPECT_NEAR(rows_moved("options.shards=4", "options.changes=add") / (2 * half), 0.2, 0.08);
}

// Two of three servers lose their link for good. Every server is in every group.
constexpr std::array kBridge = {
    "servers=3", "options.throttle_ms=200", "options.chunk_rows=1", "limits.settle_ms=5000",
    "faults={ begin_ms: 1000 end_ms: 1500 dose { fault: 'bridge_partition' odds_percent: 100 "
    "for_good_percent: 100 } }"};

TEST_F(ShardingTest, ACoordinatorThatCannotReachAShardHandsOver) {
  Scenario scenario = storm();
  for (const char* field : kBridge) set_field(scenario, field);
  uint64_t rescued = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_EQ(times(result, "config:mover.switched"), 2U) << seed;
    rescued += times(result, "config:mover.abdicated") > 0 ? 1 : 0;
  }
  EXPECT_GT(rescued, 0U);
}

// There is one key, because an answer about another key would count as progress.
TEST_F(ShardingTest, TheWeaknessDoesNotAbsorbARouterThatIsStuck) {
  Scenario scenario = with(
      "sharding.router-waits-for-redirect",
      storm({"options.interval_ms=600", "workload.operations=12", "workload.keys=1",
             "workload.think_ms=0..1", "options.changes=remove", "workload.final_operations=1"}));
  for (const char* field : kBridge) set_field(scenario, field);
  EXPECT_GT(broken(scenario, "Progress", 30), 0U);
}

TEST_F(ShardingTest, ImpossibleChangesAreRefused) {
  for (const std::string field :
       {"options.changes=grow", "options.changes=remove merge", "options.replicas=5"}) {
    EXPECT_THROW(storm({field}), ConfigError) << field;
  }
}

}  // namespace
}  // namespace seedbed::sharding
