// Calvin as the testbed runs it: by scenario and seed.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include "protocols/calvin/spec.h"
#include "tests/mutants/tables.h"
#include "tests/pattern/pattern.h"
#include "tests/storm.h"

namespace seedbed::calvin {
namespace {

constexpr std::string_view kStorm = R"(
  description: "servers crash, and the network falls apart"
  protocol: "calvin"
  options { [type.googleapis.com/seedbed.calvin.wire.Options] { checkpoint_every: 30 } }
  servers: 6
  clients: 4
  zones: 3
  workload { kind: "bank" operations: 150 keys: 5 minimum_ok_percent: 20
             think_ms { min: 0 max: 40 } }
  network { loss_permille { max: 60 } duplicate_permille { max: 60 } tail_permille { max: 30 } }
  faults {
    end_ms: 6000
    dose { fault: "isolate_leader" slots: 3 duration_ms { min: 200 max: 1500 } }
    dose { fault: "partition" slots: 3 duration_ms { min: 200 max: 1500 } }
    dose { fault: "crash" slots: 6 at_disk_operation_percent: 40 max_disk_operation: 800
           at_message_percent: 40 max_message: 2000 duration_ms { min: 10 max: 800 } }
  }
  limits { settle_ms: 3000 }
)";

class ScenarioTest : public StormTest {
 protected:
  ScenarioTest() : StormTest(spec(), kStorm) {}

  Scenario storm_of(std::string_view workload) const {
    return storm({"workload.kind=" + std::string(workload)});
  }
};

// The only weakness of synchronous replication is that restarts can starve.
TEST_F(ScenarioTest, TheProtocolPassesAStorm) {
  for (const std::string_view workload : protocols[0].workloads) {
    const Scenario scenario = storm_of(workload);
    for (uint64_t seed = 1; seed <= 9; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      const bool starves = workload == "orders" && result.verdict == Verdict::kExpectedWeakness;
      EXPECT_TRUE(result.verdict == Verdict::kPass || starves)
          << workload << " " << seed << ": " << result.reason;
    }
  }
}

// Nothing repairs a replica that has diverged, so it exits.
TEST_F(ScenarioTest, AServerThatDiffersFromItsLeaderEndsItsProcess) {
  const auto how_often = [&](const Scenario& scenario) {
    const Tally probes = runner.run(scenario, 1).probes;
    return std::map(probes.begin(), probes.end()).at("calvin.differed");
  };
  EXPECT_GT(how_often(with("calvin.b01-goes-by-the-clock", storm())), 0u);
  EXPECT_EQ(how_often(storm()), 0u);
}

// A failed leader can lose transactions that it has answered. That excuses no other wrong answer,
// because reads are sequenced too.
TEST_F(ScenarioTest, AsynchronousReplicationExcusesOnlyWhatWasLost) {
  const Scenario scenario = storm({"options.asynchronous=true"});
  EXPECT_EQ(broken(scenario, "Durable", 3), 0u);
  EXPECT_GT(broken(with("calvin.b12-reads-pass-by", scenario), "Durable", 3), 0u);
}

// The list is wrong at 0.9 s, and the first answer is lost with its leader at 10.5 s.
TEST_F(ScenarioTest, ALaterLossExcusesNoEarlierViolation) {
  Scenario scenario = load_scenario("calvin/asynchronous", protocols);
  set_field(scenario, "workload.kind=list_append");
  const RunResult result = runner.run(with("calvin.b12-reads-pass-by", scenario), 58);
  const auto lists = std::find_if(result.checks.begin(), result.checks.end(),
                                  [](const CheckResult& check) { return check.name == "Lists"; });
  ASSERT_NE(lists, result.checks.end());
  EXPECT_EQ(lists->status, CheckStatus::kViolation);
}

// In both cases every logged transaction has the right writes, so only the digest shows the key.
TEST_F(ScenarioTest, EqualStatesNamesAKeyAndBothValues) {
  const Regex two_values(R"((a\d+)=.* (instead of|should have written) .*\1=)");
  for (const char* mutant : {"calvin.b11-mixed-checkpoint", "calvin.ch07-no-log"}) {
    const RunResult result =
        runner.run(with(mutant, load_scenario("calvin/crashes", protocols)), 1);
    const auto check = std::ranges::find(result.checks, "EqualStates", &CheckResult::name);
    ASSERT_NE(check, result.checks.end());
    EXPECT_TRUE(two_values.search(check->message)) << check->message;
  }
}

TEST_F(ScenarioTest, DrawnConfigurationsShowNothingButTheDocumentedWeaknesses) {
  const Scenario scenario = load_scenario("calvin/everything", protocols);
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_TRUE(result.verdict == Verdict::kPass || result.verdict == Verdict::kExpectedWeakness)
        << "seed " << seed << ": " << result.reason;
  }
}

TEST_F(ScenarioTest, AnOptionBelowItsRangeIsRefused) {
  for (const OptionSpec& option : protocols[0].options) {
    if (option.max == 0) continue;  // no number
    const std::string field = "options." + option.name + "=" + std::to_string(option.min - 1);
    EXPECT_THROW(validate(storm({field}), "test"), ConfigError) << field;
  }
}

// One of the workloads must catch it: each has transactions of a different kind.
TEST_F(ScenarioTest, EveryMutantIsCaughtByTheCheckThatNamesIt) {
  constexpr std::array<std::string_view, 3> kKinds = {"registers", "foreign_keys", "bank"};
  for (const MutantSpec& mutant : protocols[0].mutants) {
    const bool caught = std::any_of(kKinds.begin(), kKinds.end(), [&](std::string_view workload) {
      Scenario scenario = with(mutant.name, storm_of(workload));
      if (mutant.caught_by == "Recovered") set_field(scenario, "check_recovery=true");
      return broken(scenario, mutant.caught_by, 30) > 0;
    });
    EXPECT_TRUE(caught) << mutant.name;
  }
}

}  // namespace
}  // namespace seedbed::calvin
