// The service as the testbed runs it: by scenario and seed.
#include <gtest/gtest.h>

#include <map>

#include "protocols/primary_backup/primary_backup.pb.h"
#include "protocols/primary_backup/spec.h"
#include "tests/commands/regressions/repository.h"
#include "tests/pattern/pattern.h"
#include "tests/storm.h"

namespace seedbed::primary_backup {
namespace {

constexpr std::string_view kStorm = R"(
  description: "primaries come and go"
  protocol: "primary_backup"
  servers: 6
  clients: 4
  workload { kind: "append" operations: 250 keys: 2 final_operations: 6
             think_ms { min: 0 max: 80 } }
  network { loss_permille { max: 20 } duplicate_permille { max: 50 } }
  faults {
    end_ms: 12000
    dose { fault: "isolate_leader" slots: 5 odds_percent: 70 duration_ms { min: 300 max: 1200 } }
    dose { fault: "partition" slots: 5 odds_percent: 70 duration_ms { min: 300 max: 1200 } }
    dose { fault: "crash" slots: 5 at_disk_operation_percent: 50 max_disk_operation: 500 }
  }
  limits { settle_ms: 3000 }
)";

constexpr uint64_t kSeeds = 40;

class ScenarioTest : public StormTest {
 protected:
  ScenarioTest() : StormTest(spec(), kStorm) {}

  Scenario storm_under(std::string_view policy) const {
    return storm({"options.policy=" + std::string(policy)});
  }
  // How many of the seeds end with each verdict of that check.
  std::map<CheckStatus, uint64_t> verdicts(const Scenario& scenario, std::string_view name) {
    std::map<CheckStatus, uint64_t> counts;
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      for (const CheckResult& check : runner.run(scenario, seed).checks) {
        if (check.name == name) ++counts[check.status];
      }
    }
    return counts;
  }
};

TEST_F(ScenarioTest, TheServicePassesAStormUnderEveryPolicyThatWaits) {
  for (const std::string_view policy : {"QUORUM", "SEMI_SYNC", "ALL"}) {
    expect_passes(storm_under(policy), kSeeds);
  }
}

TEST_F(ScenarioTest, AnAsynchronousPrimaryLosesItsTailAndThatIsKnown) {
  auto counts = verdicts(storm_under("ASYNC"), "Durability");
  EXPECT_GT(counts[CheckStatus::kExpectedWeakness], 0u);
  EXPECT_EQ(counts[CheckStatus::kViolation], 0u);
}

TEST_F(ScenarioTest, TheSameStormLosesNothingIfOneBackupIsWaitedFor) {
  EXPECT_EQ(verdicts(storm_under("SEMI_SYNC"), "Durability")[CheckStatus::kPass], kSeeds);
}

TEST_F(ScenarioTest, TheWeaknessDoesNotAbsorbWhatABugLoses) {
  for (const std::string_view mutant :
       {"primary_backup.promote-behind", "primary_backup.ch01-no-sync"}) {
    EXPECT_GT(broken(with(mutant, storm_under("ASYNC")), "Durability", kSeeds), 0u) << mutant;
  }
}

TEST_F(ScenarioTest, AnImpatientPrimaryLosesWhatItWaitedForInVainAndThatIsKnown) {
  Scenario scenario = storm_under("SEMI_SYNC");
  set_field(scenario, "options.backup_timeout_ms=100");
  auto counts = verdicts(scenario, "Durability");
  EXPECT_GT(counts[CheckStatus::kExpectedWeakness], 0u);
  EXPECT_EQ(counts[CheckStatus::kViolation], 0u);
  const RunResult result = runner.run(scenario, 1);
  EXPECT_EQ(result.probes[result.probes.size() - 2].first, "WAL-W1");
  EXPECT_EQ(result.probes.back().first, "WAL-W2");
}

TEST_F(ScenarioTest, ThePatienceDoesNotAbsorbWhatABugLoses) {
  for (const std::string_view mutant :
       {"primary_backup.promote-behind", "primary_backup.ch01-no-sync",
        "primary_backup.ch01-ignore-backups"}) {
    Scenario scenario = with(mutant, storm_under("SEMI_SYNC"));
    set_field(scenario, "options.backup_timeout_ms=100");
    EXPECT_GT(broken(scenario, "Durability", kSeeds), 0u) << mutant;
  }
}

TEST_F(ScenarioTest, OnlyRecoveredSeesAFieldThatTheEncoderOmits) {
  const Scenario scenario =
      storm({"check_recovery=true", "workload.kind=register", "options.checkpoint_every=8"});
  expect_passes(scenario, 3);
  EXPECT_GT(broken(with("primary_backup.checkpoint-without-status", scenario), "Recovered", kSeeds),
            0u);
}

TEST_F(ScenarioTest, CoherentNamesTheKeyAndBothValues) {
  ProtocolSpec alone = protocols[0];
  std::erase_if(alone.checks, [](const CheckSpec& spec) { return spec.name != "Coherent"; });
  Scenario scenario = with("primary_backup.ch01-ignore-backups", storm());
  scenario.protocol = &alone;
  std::string message;
  for (uint64_t seed = 1; seed <= kSeeds && message.empty(); ++seed) {
    const CheckResult result = runner.run(scenario, seed).checks.at(0);
    if (result.status == CheckStatus::kViolation) message = result.message;
  }
  const Regex expected(R"(after entry \d+, key "k\d" is .+ on n\d but .+ on n\d)");
  EXPECT_TRUE(expected.matches(message)) << message;
}

// In these seeds, the primary has lost its links to all servers but one backup.
TEST_F(ScenarioTest, TheBackupOnALastingBridgeTakesOverOnce) {
  const std::string path = repository() + "/scenarios/primary_backup/bridge.textproto";
  const Scenario bridge = parse_scenario(read_whole(path), "bridge", path, protocols);
  for (const uint64_t seed : {41U, 49U}) {
    const RunResult result = runner.run(bridge, seed);
    EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
    const std::map<std::string, uint64_t> probes(result.probes.begin(), result.probes.end());
    EXPECT_EQ(probes.at("primary_backup.promoted"), 2U);
    EXPECT_EQ(runner.run(with("primary_backup.renews-contested-lease", bridge), seed).reason_check,
              "ReplicasAgree");
  }
}

TEST_F(ScenarioTest, SteadyStateNoticesReplicasThatTakeNoCheckpoints) {
  ProtocolSpec lazy = spec();
  lazy.make_process = [make = lazy.make_process](Env& env, seedbed::Setup setup) {
    wire::Options options = setup.options_as<wire::Options>();
    options.set_checkpoint_every(1'000'000);
    setup.options = &options;
    return make(env, setup);
  };
  Scenario scenario =
      storm({"options.check_steady_state=true", "options.policy=ALL", "limits.settle_ms=4000"});
  expect_passes(scenario, 1);
  scenario.protocol = &lazy;
  EXPECT_EQ(broken(scenario, "SteadyState", 1), 1U);
}

TEST_F(ScenarioTest, ALoneReplicaGetsAVerdict) { expect_passes(storm({"servers=4"}), 2); }

TEST_F(ScenarioTest, RefusesOptionsThatCannotWork) {
  EXPECT_THROW(storm({"options.checkpoint_every=0"}), ConfigError);
  EXPECT_THROW(storm({"options.authority=6"}), ConfigError);
  EXPECT_THROW(storm({"options.reads=TOKEN", "workload.kind=register"}), ConfigError);
}

TEST_F(ScenarioTest, EveryMutantIsCaughtByTheCheckThatNamesIt) {
  for (const MutantSpec& mutant : protocols[0].mutants) {
    if (mutant.caught_by == "Responsive") continue;  // the storm states no availability
    // These need another workload, other reads, other disks or two rivals: tests/commands/mutants.
    if (mutant.name == "primary_backup.counts-earlier-epoch") continue;
    if (mutant.name == "primary_backup.ch01-read-deposed") continue;
    if (mutant.name == "primary_backup.renews-contested-lease") continue;
    if (mutant.name == "primary_backup.resume-epoch") continue;
    if (mutant.caught_by == "LeaseExclusion" || mutant.caught_by == "Recovered") continue;
    if (mutant.caught_by == "ReadsYourWrites" || mutant.caught_by == "BoundedStaleness") continue;
    const Scenario wrong = with(mutant.name, storm_under("QUORUM"));
    EXPECT_GT(broken(wrong, mutant.caught_by, kSeeds, 2), 1u) << mutant.name;
  }
}

}  // namespace
}  // namespace seedbed::primary_backup
