// Transactions on one server as the testbed runs them: by scenario and seed.
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>

#include "protocols/isolation/spec.h"
#include "protocols/isolation/weaknesses.h"
#include "tests/places/places.h"
#include "tests/storm.h"

namespace seedbed::isolation {
namespace {

constexpr std::string_view kStorm = R"(
  description: "whatever can go wrong, goes wrong"
  protocol: "isolation"
  options { [type.googleapis.com/seedbed.isolation.wire.Options] { checkpoint_every: 8 } }
  servers: 1
  clients: 5
  workload { kind: "bank" operations: 300 keys: 6 minimum_ok_percent: 10
             think_ms { min: 0 max: 20 } }
  network { loss_permille { max: 30 } duplicate_permille { max: 80 } tail_permille { max: 20 } }
  disk { sync_mean_us { min: 1000 max: 10000 } }
  faults {
    end_ms: 8000
    dose { fault: "client_crash" slots: 3 duration_ms { min: 1 max: 1000 } }
    dose { fault: "partition" slots: 3 duration_ms { min: 200 max: 1500 } }
    dose { fault: "crash" slots: 8 at_disk_operation_percent: 40 max_disk_operation: 800
           at_message_percent: 40 max_message: 2000 duration_ms { min: 10 max: 800 } }
  }
  limits { settle_ms: 4000 }
)";

class ScenarioTest : public StormTest {
 protected:
  ScenarioTest() : StormTest(spec(), kStorm) {}

  Scenario storm_of(std::string_view level, std::string_view workload) const {
    return storm({"options.level=" + std::string(level), "workload.kind=" + std::string(workload)});
  }
  // The checks that are broken in some of the seeds, and excused by that weakness.
  std::set<std::string> excused(const Scenario& scenario, std::string_view weakness) {
    std::set<std::string> names;
    for (uint64_t seed = 1; seed <= 40; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      EXPECT_TRUE(result.verdict == Verdict::kPass || result.verdict == Verdict::kExpectedWeakness)
          << "seed " << seed << ": " << result.reason;
      for (const CheckResult& check : result.checks) {
        if (check.status != CheckStatus::kExpectedWeakness) continue;
        EXPECT_EQ(check.weakness, weakness) << check.name;
        names.insert(check.name);
      }
    }
    return names;
  }
};

using Names = std::set<std::string>;

TEST_F(ScenarioTest, NothingIsExcusedWhereTransactionsAreSerializable) {
  for (const std::string_view level : {"LOCKS", "SERIALIZABLE"}) {
    for (const std::string_view workload : {"bank", "list_append", "registers", "lookup"}) {
      EXPECT_EQ(excused(storm_of(level, workload), ""), Names()) << level << " " << workload;
    }
  }
}

TEST_F(ScenarioTest, SnapshotsShowWriteSkewAndNothingElse) {
  EXPECT_EQ(excused(storm_of("SNAPSHOT", "bank"), "ISO-W2"), Names{"Backing"});
  EXPECT_EQ(excused(storm_of("SNAPSHOT", "list_append"), "ISO-W2"), Names{"StrictSerializable"});
  EXPECT_EQ(excused(storm_of("SNAPSHOT", "registers"), "ISO-W2"), Names{"StrictSerializable"});
  EXPECT_EQ(excused(storm_of("SNAPSHOT", "lookup"), "ISO-W2"), Names());
}

TEST_F(ScenarioTest, UpdatesAreLostWhereNothingIsCompared) {
  const Names bank = excused(storm_of("READ_COMMITTED", "bank"), "ISO-W1");
  EXPECT_TRUE(bank.contains("Conservation") && bank.contains("PaidOnce"));
  EXPECT_TRUE(excused(storm_of("READ_COMMITTED", "list_append"), "ISO-W1").contains("Lists"));
}

// A fake of Orders that reports the last operation that returns.
class InventedFinding final : public Checker {
 public:
  explicit InventedFinding(std::string message) : Checker("Orders"), message_(std::move(message)) {}
  EventKinds interests() const override { return EventKinds(EventKind::kReturn); }
  void on_event(const TraceEvent& event) override { last_ = event.index; }
  void finish() override {
    evaluated();
    conclude(CheckStatus::kViolation, message_, {}, last_);
  }

 private:
  std::string message_;
  EventIndex last_ = kNoEvent;
};

TEST_F(ScenarioTest, ALostUpdateExcusesOrdersOnlyOnItsOwnRows) {
  Scenario scenario = storm({"options.level=READ_COMMITTED", "workload.kind=orders",
                             "workload.keys=1", "workload.operations=100"});
  EXPECT_EQ(runner.run(scenario, 1).verdict, Verdict::kExpectedWeakness);
  std::string message;
  ProtocolSpec invented = protocols[0];
  for (CheckSpec& check : invented.checks) {
    if (check.name != "Orders") continue;
    check.make = [&](const seedbed::Setup& setup) {
      const auto log = setup.views->get<CommitLog>(setup.servers.front());
      return at_level(Level::kReadCommitted, Needs::kNoLostUpdate,
                      setup.views->get<StaleReads>(log),
                      std::make_unique<InventedFinding>(message));
    };
  }
  scenario.protocol = &invented;
  message = "w1.d1.o1 is gone";
  EXPECT_EQ(broken(scenario, "Orders", 1), 0u);
  message = "w2.d1.o1 is gone";
  EXPECT_EQ(broken(scenario, "Orders", 1), 1u);
}

TEST_F(ScenarioTest, RecoveryIsComparedWithTheStateBeforeTheCrash) {
  const Scenario scenario = storm({"check_recovery=true"});
  expect_passes(scenario, 3);
  EXPECT_GT(broken(with("isolation.recovery-omits-markers", scenario), "Recovered", 5), 0u);
}

TEST_F(ScenarioTest, AnIllegalOptionIsRefused) {
  for (const std::string field : {"level=LEVEL_UNKNOWN", "idle_ms=0", "checkpoint_every=0"}) {
    EXPECT_THROW(validate(storm({"options." + field}), "test"), ConfigError) << field;
  }
}

// What a snapshot cannot do, does not excuse what it can.
TEST_F(ScenarioTest, ALostUpdateIsNoWriteSkew) {
  for (const std::string_view workload : {"bank", "list_append", "registers"}) {
    const Scenario wrong = with("isolation.last-wins", storm_of("SNAPSHOT", workload));
    EXPECT_TRUE(is_violated(wrong, 20)) << workload;
  }
}

TEST_F(ScenarioTest, LostUpdatesDoNotExcuseAStaleRead) {
  const Scenario scenario = storm({"options.level=READ_COMMITTED", "options.check_answers=true"});
  EXPECT_FALSE(is_violated(scenario, 3));
  EXPECT_EQ(broken(with("isolation.lagging-reads", scenario), "ReadsFresh", 3), 1u);
}

TEST_F(ScenarioTest, RetriesDoNotHideANeedlessConflict) {
  const Scenario scenario = storm({"options.check_answers=true", "options.remembered_commits=1"});
  expect_passes(scenario, 3);
  EXPECT_EQ(broken(with("isolation.false-conflicts", scenario), "ConflictsReal", 3), 1u);
}

TEST_F(ScenarioTest, AtMostAThirdOfEverythingEndsAsAWeakness) {
  constexpr uint64_t kSeeds = 60;
  for (const std::string name : {"isolation/everything", "isolation/everything_snapshots"}) {
    std::stringstream text;
    text << std::ifstream(repository() + "/scenarios/" + name + ".textproto").rdbuf();
    const Scenario scenario = parse_scenario(text.str(), name, name, protocols);
    uint64_t weaknesses = 0;
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      if (runner.run(scenario, seed).verdict == Verdict::kExpectedWeakness) ++weaknesses;
    }
    EXPECT_LE(weaknesses, kSeeds / 3) << name;
  }
}

}  // namespace
}  // namespace seedbed::isolation
