// The service as the testbed runs it: by scenario and seed.
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "protocols/outbox/spec.h"
#include "tests/storm.h"

namespace seedbed::outbox {
namespace {

constexpr std::string_view kStorm = R"(
  description: "any part goes away, and comes back"
  protocol: "outbox"
  servers: 7
  clients: 4
  workload { kind: "append" operations: 200 attempts: 4 keys: 2 }
  network { loss_permille { max: 30 } duplicate_permille { max: 50 } }
  faults {
    end_ms: 10000
    dose { fault: "partition" slots: 4 odds_percent: 70 duration_ms { min: 100 max: 900 } }
    dose { fault: "pause" slots: 3 odds_percent: 70 duration_ms { min: 100 max: 900 } }
    dose { fault: "crash" slots: 8 odds_percent: 70 duration_ms { min: 20 max: 600 }
           at_disk_operation_percent: 40 max_disk_operation: 300
           at_message_percent: 50 max_message: 800 }
  }
  limits { settle_ms: 4000 }
)";

class ScenarioTest : public StormTest {
 protected:
  ScenarioTest() : StormTest(spec(), kStorm) {}
};

TEST_F(ScenarioTest, TheServicePassesAStorm) { expect_passes(storm(), 60); }

// Whoever kills a stateless replica may leave a client in the dark, but must not make it believe
// that something failed which may have happened.
TEST_F(ScenarioTest, NoOperationFails) {
  const Scenario scenario = storm();
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    EXPECT_EQ(runner.run(scenario, seed).operations.fail, 0u) << "seed " << seed;
  }
}

TEST_F(ScenarioTest, EveryMutantIsCaughtByTheCheckThatNamesIt) {
  for (const MutantSpec& mutant : protocols[0].mutants) {
    // Some need reads from the cache, or slow disks: tests/commands/mutants.
    const std::set<std::string> elsewhere{"BoundedStaleness", "PermitsOnce", "OutboxDrained",
                                          "CacheInvalidated"};
    if (elsewhere.contains(mutant.caught_by)) continue;
    EXPECT_GT(broken(with(mutant.name, storm()), mutant.caught_by, 10, 3), 2u) << mutant.name;
  }
}

TEST_F(ScenarioTest, AFieldThatACheckpointOmitsIsMissedAfterRecovery) {
  const Scenario scenario =
      storm({"check_recovery=true", "options.checkpoint_every=1", "options.poll_ms=300"});
  expect_passes(scenario, 1);
  EXPECT_GT(broken(with("outbox.checkpoint-omits-outbox", scenario), "Recovered", 20), 0u);
}

TEST_F(ScenarioTest, AStaleValueIsFoundWhereValuesAreNotUnique) {
  const Scenario scenario = storm({"options.reads=CACHE", "options.ttl_ms=100",
                                   "workload.think_ms=0..30", "network.tail_permille=200"});
  expect_passes(scenario, 1);
  EXPECT_GT(broken(with("outbox.stale-fill", scenario), "CacheFresh", 20), 0u);
}

TEST_F(ScenarioTest, AnIgnoredInvalidationIsFoundWithinTheStalenessBound) {
  const Scenario wrong = with("outbox.cache-ignores-forget", storm({"options.reads=CACHE"}));
  EXPECT_GT(broken(wrong, "CacheInvalidated", 3), 0u);
  EXPECT_EQ(broken(wrong, "CacheFresh", 3), 0u);
}

TEST_F(ScenarioTest, CopiesInTheQueueAreFoundAlthoughTheInboxHidesThem) {
  EXPECT_GT(broken(with("outbox.queue-piles-up", storm()), "BacklogCleared", 5), 0u);
}

// What the disks say at once, the consumer would notice in the end.
TEST_F(ScenarioTest, ADualWriteLosesEffectsForGood) {
  // Nobody repairs it by asking again.
  const Scenario wrong = with("outbox.ch02-dual-write", storm({"workload.attempts=1"}));
  EXPECT_GT(broken(wrong, "OutboxDrained", 30, 3), 2u);
}

}  // namespace
}  // namespace seedbed::outbox
