// Choreographed services as the testbed runs them: by scenario and seed.
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <string_view>

#include "protocols/choreography/spec.h"
#include "tests/storm.h"

namespace seedbed::choreography {
namespace {

constexpr std::string_view kStorm = R"(
  description: "whatever can crash, crashes, and events overtake each other"
  protocol: "choreography"
  options { [type.googleapis.com/seedbed.choreography.wire.Options] {
    pieces: 15 unconfirmed_percent: 10 checkpoint_every: 24 } }
  servers: 7
  clients: 4
  workload { kind: "purchases" operations: 80 keys: 3 minimum_ok_percent: 10 }
  network { duplicate_permille { max: 80 } tail_permille { max: 30 } }
  faults {
    end_ms: 5000
    dose { fault: "pause" slots: 3 duration_ms { min: 200 max: 1000 } }
    dose { fault: "crash" slots: 8 at_disk_operation_percent: 60 max_disk_operation: 400
           duration_ms { min: 10 max: 600 } }
  }
  limits { settle_ms: 4000 }
)";

class ScenarioTest : public StormTest {
 protected:
  ScenarioTest() : StormTest(spec(), kStorm) {}
};

TEST_F(ScenarioTest, OrdersPassAStorm) { expect_passes(storm(), 20); }

TEST_F(ScenarioTest, ATimerThatARestartLosesIsSeenToBeLate) {
  const Scenario scenario = storm({"options.unconfirmed_percent=40", "options.pieces=100"});
  EXPECT_GT(broken(with("choreography.b09-timer-in-memory", scenario), "TimeoutsFire", 10), 0u);
}

TEST_F(ScenarioTest, AFieldThatACheckpointOmitsIsMissedAfterRecovery) {
  const Scenario scenario = storm({"check_recovery=true", "faults.buggify_permille=1000"});
  EXPECT_GT(broken(with("choreography.checkpoint-omits-dead", scenario), "Recovered", 10), 0u);
}

TEST_F(ScenarioTest, MutantsAreCaughtByTheChecksThatNameThem) {
  for (const MutantSpec& mutant : protocols[0].mutants) {
    // These mutants need a well-timed crash or dead letters; tests/commands/mutants covers them.
    const std::set<std::string> elsewhere{
        "choreography.b01-continues-in-memory", "choreography.b09-timer-in-memory",
        "choreography.b10-drops-dead-letters",  "choreography.monitor-looks-away",
        "choreography.revives-everything",      "choreography.checkpoint-omits-dead",
        "choreography.ignores-operator"};
    if (elsewhere.contains(mutant.name)) continue;
    EXPECT_GT(broken(with(mutant.name, storm()), mutant.caught_by, 6), 0u) << mutant.name;
  }
}

}  // namespace
}  // namespace seedbed::choreography
