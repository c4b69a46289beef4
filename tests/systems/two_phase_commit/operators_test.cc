// The weakness 2PC-W2 excuses a finding only if an operator had damaged the finding's data before.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/two_phase_commit/checks/invariants.h"
#include "protocols/two_phase_commit/spec.h"
#include "sim/run/run.h"
#include "sim/workload/workload.h"

namespace seedbed::two_phase_commit {
namespace {

constexpr std::string_view kOperators = R"(
  protocol: "two_phase_commit"
  servers: 5
  clients: 6
  workload { kind: "bank" operations: 400 keys: 8 think_ms { min: 0 max: 20 } }
  disk { sync_mean_us: 6000 }
  faults {
    end_ms: 10000
    dose { fault: "isolate_leader" slots: 4 odds_percent: 80 duration_ms { min: 1000 max: 3000 } }
    dose { fault: "heuristic_abort" slots: 12 odds_percent: 80 }
    dose { fault: "heuristic_commit" slots: 12 odds_percent: 80 }
  }
)";

struct Planned {
  bool at_end = true;  // or at the first return, before any fault
  std::vector<std::string> keys;
};

// Reports the findings that it is given.
class PlannedFindings final : public Checker {
 public:
  PlannedFindings(std::string name, std::vector<Planned> findings)
      : Checker(std::move(name)), findings_(std::move(findings)) {}
  EventKinds interests() const override { return EventKinds(EventKind::kReturn); }
  void on_event(const TraceEvent& event) override {
    if (first_ == kNoEvent) first_ = event.index;
    last_ = event.index;
  }
  void finish() override {
    for (const Planned& finding : findings_) {
      conclude(CheckStatus::kViolation, "wrong", {}, finding.at_end ? last_ : first_,
               {.keys = finding.keys});
    }
  }

 private:
  std::vector<Planned> findings_;
  EventIndex first_ = kNoEvent;
  EventIndex last_ = kNoEvent;
};

CheckSpec excused_check(const std::string& name, const std::vector<Planned>& findings) {
  return {.name = name, .make = [name, findings](const Setup& setup) {
            return make_excused(std::make_unique<PlannedFindings>(name, findings),
                                setup.views->get<Ledger>(roles_of(setup.servers, 1)));
          }};
}

TEST(OperatorExcuse, CoversOnlyLaterFindingsAboutTheDamagedKeys) {
  const Planned damaged{.keys = bank_accounts(8)};
  const Planned untouched{.keys = {"untouched"}};
  ProtocolSpec protocol = spec();
  protocol.checks = {excused_check("Damaged", {damaged}), excused_check("Untouched", {untouched}),
                     excused_check("Earlier", {{.at_end = false, .keys = damaged.keys}}),
                     excused_check("Both", {damaged, untouched})};
  const Scenario scenario = parse_scenario(kOperators, "s", "s", {&protocol, 1});
  Runner runner;
  size_t excused = 0;
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    const std::vector<CheckResult> checks = runner.run(scenario, seed).checks;
    if (checks.at(0).status == CheckStatus::kExpectedWeakness) ++excused;
    for (size_t i = 1; i < checks.size(); ++i) {
      EXPECT_EQ(checks[i].status, CheckStatus::kViolation) << checks[i].name << " seed " << seed;
    }
  }
  EXPECT_GT(excused, 0u);
  EXPECT_LT(excused, 30u);
}

TEST(OperatorExcuse, WithStrictLivenessOnlyTheChecksOfClientsReportTheWeakness) {
  const ProtocolSpec protocol = spec();
  const Scenario scenario = parse_scenario(
      std::string(kOperators) + "options { strict_liveness: true }", "s", "s", {&protocol, 1});
  Runner runner;
  size_t seen = 0;
  for (uint64_t seed = 1; seed <= 30 && seen == 0; ++seed) {
    for (const CheckResult& check : runner.run(scenario, seed).checks) {
      if (check.weakness != "2PC-W2") continue;
      EXPECT_NE(check.name, "AC1") << "seed " << seed;
      ++seen;
    }
  }
  EXPECT_GT(seen, 0u);
}

}  // namespace
}  // namespace seedbed::two_phase_commit
