// A fault beyond a protocol's tolerance breaks an assumption. From then on, no check that relies on
// the assumption may blame the protocol. Tested for every protocol and every such fault.
#include <gtest/gtest.h>

#include <algorithm>

#include "protocols/registry.h"
#include "sim/fault/catalogue.h"
#include "sim/run/run.h"
#include "sim/run/simulation.h"
#include "tests/budget/processor_time.h"
#include "tests/commands/mutants/tables.h"

namespace seedbed {
namespace {

const std::vector<ProtocolSpec>& protocols() {
  static const std::vector<ProtocolSpec> specs = all_protocols();
  return specs;
}

// All bounds are lifted.
void add(const FaultInfo& fault, run::Scenario& data) {
  run::Dose& dose = *data.mutable_faults()->add_dose();
  dose.set_fault(std::string(fault.name));
  dose.set_slots(4);
  dose.set_odds_percent(100);
  dose.mutable_duration_ms()->set_min(500);
  dose.mutable_duration_ms()->set_max(3000);
  run::Bounds& bounds = *data.mutable_faults()->mutable_bounds();
  bounds.set_servers_down(data.servers());
  bounds.set_disks_lost(data.servers());
  bounds.set_clock_drift_ppm(1'000'000);
  bounds.set_clock_error_ms(80'000'000);
  bounds.set_power_loss(true);
}

class Assumptions : public ::testing::TestWithParam<const char*> {};

TEST_P(Assumptions, ExcuseWhateverRestsOnThem) {
  const Scenario usual = load_scenario(GetParam(), protocols());
  RecordProperty(kCountsFor, usual.protocol->name);
  Runner runner;
  int broken = 0;
  for (const FaultInfo& fault : fault_catalogue()) {
    const bool costs = !fault.is_rate() && fault.cost != Cost::kNothing && !fault.needs_versions;
    if (!costs || fault.aim == Aim::kZone || fault.group == FaultGroup::kApplication) continue;
    Scenario scenario = usual;
    add(fault, scenario.data);
    for (uint64_t seed = 1; seed <= 2; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      // No loss excuses clients that wait for ever: that is a verdict without a check.
      const bool blamed = result.verdict == Verdict::kViolation ||
                          (result.verdict == Verdict::kLiveness && !result.reason_check.empty());
      EXPECT_FALSE(blamed) << fault.name << " seed " << seed << ": " << to_string(result.verdict)
                           << " [" << result.reason_check << "] " << result.reason;
      broken += result.broken_assumptions.empty() ? 0 : 1;
    }
  }
  EXPECT_GT(broken, 10) << "too little went beyond what it survives";
}

INSTANTIATE_TEST_SUITE_P(
    All, Assumptions,
    ::testing::Values("crdt/counter", "crdt/escrow", "cache/crashes", "sessions/crashes",
                      "cockroach/crashes", "dynamo/crashes", "evidence/crashes", "modes/crashes",
                      "isolation/registers", "journey/crashes", "outbox/crashes",
                      "primary_backup/failover", "redis_cluster/crashes", "saga/crashes",
                      "sharding/crashes", "migration/crashes", "event_log/crashes",
                      "timeline/crashes", "spanner/crashes", "two_phase_commit/crashes"),
    [](const auto& info) {
      std::string name = info.param;
      std::replace(name.begin(), name.end(), '/', '_');
      return name;
    });

}  // namespace
}  // namespace seedbed
