// The check Recovered, on a server that stores two counters and may forget to store one.
#include "sim/run/recovery_check.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "sim/check/payload.h"
#include "sim/run/run.h"
#include "sim/world/state_report.pb.h"
#include "tests/engine/run/memory_store.h"

namespace seedbed {
namespace {

// Describes a state that is a function of its position. It stands for a server whose disk returns
// position 3 in every incarnation.
class Counters final : public Process {
 public:
  Counters(Env& env, bool forgets) : env_(env), forgets_(forgets) {}

  void start() override {
    if (forgets_ && number(env_.incarnation()) > 1) deadline_ = 0;
    env_.report_state(StateOrigin::kRecovered, [this](StateFields& fields) { describe(fields); });
    env_.report_state_at_crash([this](StateFields& fields) { describe(fields); });
  }

 private:
  void describe(StateFields& fields) const {
    fields.at("counters", 3);
    fields.add("total", 12);
    fields.add("deadline", deadline_);
  }

  Env& env_;
  bool forgets_;
  int64_t deadline_ = 900;
};

RunResult run_counters(bool forgets, const std::string& more) {
  ProtocolSpec spec = memory_store();
  spec.survives = [](const Setup&) { return Tolerance{.servers_down = 1, .servers_lost = 0}; };
  spec.make_process = [forgets](Env& env, const Setup&) {
    return std::make_unique<Counters>(env, forgets);
  };
  spec.checks = {recovery_check()};
  const std::string text =
      "protocol: 'memory_store' servers: 1 workload { kind: 'register' operations: 3 } "
      "faults { end_ms: 3000 dose { fault: 'crash' odds_percent: 100 duration_ms: 10 } } " +
      more;
  return Runner().run(parse_scenario(text, "s", "s", {&spec, 1}), 1);
}

TEST(Recovered, NamesTheFieldThatARestartLost) {
  const CheckResult check = run_counters(true, "check_recovery: true").checks.at(0);
  EXPECT_EQ(check.status, CheckStatus::kViolation);
  EXPECT_EQ(check.message,
            "n1 recovered its counters at position 3 wrongly: deadline was 900 and is 0");
}

TEST(Recovered, PassesAFaithfulRecovery) {
  const CheckResult check = run_counters(false, "check_recovery: true").checks.at(0);
  EXPECT_EQ(check.status, CheckStatus::kPass);
  EXPECT_EQ(check.evaluated, 2u);
}

TEST(Recovered, AddsNoEventsUnlessTheScenarioAsks) {
  const RunResult without = run_counters(true, "");
  EXPECT_TRUE(without.checks.empty());
  EXPECT_EQ(without.events + 3, run_counters(true, "check_recovery: true").events);
}

// Shows descriptions of one state to the check.
class Descriptions {
 public:
  Descriptions() {
    scenario_.set_check_recovery(true);
    checker_ = recovery_check().make({.scenario = &scenario_});
  }

  void show(StateOrigin origin, uint64_t position, const run::Range& value) {
    world::StateReport report;
    StateFields fields(report);
    fields.at("state", position);
    fields.add("range", value);
    report.set_recovered(origin == StateOrigin::kRecovered);
    checker_->on_event({.kind = EventKind::kProbe,
                        .node = NodeId{1},
                        .value = hash_of_type<world::StateReport>(),
                        .payload = &report});
  }
  CheckResult result() const { return checker_->result(); }

 private:
  run::Scenario scenario_;
  std::unique_ptr<Checker> checker_;
};

run::Range range_up_to(int64_t max) {
  run::Range range;
  range.set_min(1);
  range.set_max(max);
  return range;
}

TEST(Recovered, ForgetsTheStatesOfALostTailButStillComparesEarlierOnes) {
  Descriptions descriptions;
  descriptions.show(StateOrigin::kLive, 4, range_up_to(4));
  descriptions.show(StateOrigin::kLive, 5, range_up_to(5));
  descriptions.show(StateOrigin::kRecovered, 4, range_up_to(4));
  descriptions.show(StateOrigin::kRecovered, 5, range_up_to(6));
  EXPECT_EQ(descriptions.result().status, CheckStatus::kPass);
  descriptions.show(StateOrigin::kRecovered, 4, range_up_to(0));
  EXPECT_EQ(descriptions.result().contrast.actual, "range.max is absent");
}

}  // namespace
}  // namespace seedbed
