// The event log as the testbed runs it.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "protocols/event_log/spec.h"
#include "tests/places/places.h"
#include "tests/storm.h"

namespace seedbed::event_log {
namespace {

constexpr std::string_view kSplitBrain = R"(
  protocol: "event_log"
  options { [type.googleapis.com/seedbed.event_log.wire.Options] {
    replica_lag_ms: 150 session_timeout_ms: 300 compact_every: 4 } }
  clients: 4
  workload { kind: "events" operations: 160 keys: 4 lost_answer_permille { min: 200 max: 200 } }
  faults {
    end_ms: 4000
    buggify_permille { min: 500 max: 1000 }
    dose { fault: "partition" slots: 5 odds_percent: 100 duration_ms { min: 500 max: 1200 } }
  }
)";

class EventLogTest : public StormTest {
 protected:
  EventLogTest() : StormTest(spec(), kSplitBrain) {}

  // How many of 30 seeds show the weakness. No seed may end in any other way than that or a pass.
  int shown(const Scenario& scenario, std::string_view weakness) {
    int count = 0;
    for (uint64_t seed = 1; seed <= 30; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      if (result.verdict == Verdict::kPass) continue;
      EXPECT_EQ(result.verdict, Verdict::kExpectedWeakness) << seed << ": " << result.reason;
      for (const CheckResult& check : result.checks) {
        EXPECT_TRUE(check.weakness.empty() || check.weakness == weakness) << check.message;
      }
      ++count;
    }
    return count;
  }
};

TEST_F(EventLogTest, OnlyTheWeakOptionsLoseRecords) {
  EXPECT_EQ(shown(storm({"options.min_insync_replicas=1"}), ""), 0);
  EXPECT_GT(shown(storm({"options.acks=LEADER"}), "LOG-W1"), 0);
  EXPECT_GT(
      shown(storm({"options.min_insync_replicas=1", "options.unclean_election=true"}), "LOG-W2"),
      0);
}

TEST_F(EventLogTest, WithVisibleLossesOnlyTheClientsChecksReportAWeakness) {
  const Scenario weak = storm({"options.min_insync_replicas=1", "options.unclean_election=true",
                               "options.visible_losses_only=true"});
  int shown = 0;
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    for (const CheckResult& check : runner.run(weak, seed).checks) {
      if (check.weakness.empty()) continue;
      EXPECT_TRUE(check.name == "KafkaHistory" || check.name == "Linearizable") << check.name;
      ++shown;
    }
  }
  EXPECT_GT(shown, 0);
}

TEST_F(EventLogTest, TheWeaknessesDoNotAbsorbPlantedBugs) {
  const Scenario weak = storm(
      {"options.acks=LEADER", "options.unclean_election=true", "options.min_insync_replicas=1"});
  EXPECT_GT(broken(with("event_log.shrinks-isr-alone", weak), "InSyncComplete", 20), 0U);
  EXPECT_GT(broken(with("event_log.forgets-producers", weak), "ProducedOnce", 20), 0U);
  EXPECT_GT(broken(with("event_log.drops-tombstones", weak), "CompactionSafe", 20), 0U);
}

TEST_F(EventLogTest, TheHistoriesAloneShowDuplicatesAndResurrectedKeys) {
  const ProtocolSpec black_box = judged_by(Evidence::kClients, protocols[0]);
  Scenario duplicates = with("event_log.forgets-producers", storm());
  duplicates.protocol = &black_box;
  EXPECT_GT(broken(duplicates, "KafkaHistory", 20), 0U);
  Scenario resurrected = with("event_log.drops-tombstones", storm({"workload.kind=register"}));
  resurrected.protocol = &black_box;
  EXPECT_GT(broken(resurrected, "Linearizable", 40), 0U);
}

TEST_F(EventLogTest, UnsyncedReplicasLoseRecordsOnlyInCrashes) {
  expect_passes(storm({"options.flush_ms=1000"}), 10);
  EXPECT_GT(shown(storm({"options.flush_ms=1000", "faults.dose[power_loss].slots=2"}), "LOG-W3"),
            0);
}

TEST_F(EventLogTest, TheLastReplicaStandingExcusesNoOtherLossOrAnomaly) {
  const Scenario weak = storm(
      {"options.flush_ms=1000", "options.max_in_flight=3", "faults.dose[power_loss].slots=2"});
  EXPECT_GT(broken(with("event_log.truncates-to-high-watermark", weak), "InSyncComplete", 20), 0U);
  const Scenario wrong_offsets = with("event_log.acks-retry-with-last-offset", weak);
  bool is_found_beside_a_loss = false;
  for (uint64_t seed = 1; seed <= 40 && !is_found_beside_a_loss; ++seed) {
    const RunResult result = runner.run(wrong_offsets, seed);
    if (result.verdict != Verdict::kViolation || result.reason_check != "KafkaHistory") continue;
    for (const CheckResult& check : result.checks)
      is_found_beside_a_loss |= check.weakness == "LOG-W3";
  }
  EXPECT_TRUE(is_found_beside_a_loss);
}

TEST_F(EventLogTest, RecordsInFlightAreAppendedOnceEvenIfTheyExpireAtOnce) {
  expect_passes(storm({"options.max_in_flight=5", "options.retention_records=1"}), 15);
}

TEST_F(EventLogTest, AtMostAThirdOfEverythingEndsAsAWeakness) {
  std::stringstream text;
  text << std::ifstream(std::string(repository()) + "/scenarios/event_log/everything.textproto")
              .rdbuf();
  const Scenario scenario = parse_scenario(text.str(), "everything", "everything", protocols);
  int weak = 0;
  for (uint64_t seed = 1; seed <= 45; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    if (result.verdict == Verdict::kPass) continue;
    EXPECT_EQ(result.verdict, Verdict::kExpectedWeakness) << seed << ": " << result.reason;
    ++weak;
  }
  EXPECT_LE(weak, 15);
}

TEST_F(EventLogTest, OneBrokerIsEnough) {
  expect_passes(storm({"options.min_insync_replicas=1", "options.replicas=1", "servers=1"}), 3);
}

TEST_F(EventLogTest, ImpossibleReplicationIsRefused) {
  EXPECT_THROW(storm({"options.replicas=4"}), ConfigError);
  EXPECT_THROW(storm({"options.min_insync_replicas=4"}), ConfigError);
}

}  // namespace
}  // namespace seedbed::event_log
