// A replicated state machine that starts as a component, after the run has begun.
#include "protocols/parts/replicated/state_machine.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "protocols/parts/machine/field_text.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec_group.h"
#include "sim/run/components/embedded.h"
#include "sim/run/run.h"

namespace seedbed {
namespace {

struct Tally {
  bool forgets = false;  // a planted bug: snapshots leave out the count
  uint64_t count = 0;

  uint64_t apply(std::string_view /*command*/) { return ++count; }
  std::string bytes() const { return Codec::encode(forgets ? 0 : count); }
  bool restore(std::string_view bytes) { return Codec::decode_into(bytes, count); }
  uint64_t fingerprint() const { return count; }
  services::FieldList fields() const { return {{"the count", services::field_text(count)}}; }
};

class Counting final : public Process {
 public:
  Counting(Env& env, const raft::GroupOptions& group, bool forgets)
      : env_(env), tally_(env, group, {.forgets = forgets}) {}

  void start() override {
    env_.spawn("count", [this] {
      for (uint64_t last = 0;; env_.sleep(20ms)) {
        tally_.await_leadership();
        const Result<uint64_t> count = tally_.execute("");
        if (count)
          INVARIANT(std::exchange(last, *count) < *count, "an outcome went to the wrong caller");
      }
    });
    tally_.run();
  }

 private:
  Env& env_;
  replicated::StateMachine<Tally> tally_;
};

class LateHost final : public Process {
 public:
  LateHost(Env& env, const seedbed::Setup& setup) : env_(env), setup_(setup) {}

  void start() override {
    env_.sleep(100ms);
    env_.start_component("late", [this](Env& own) {
      raft::GroupOptions group =
          raft::group_options(setup_, setup_.servers, replicated::kElectionTimeout);
      group.snapshot_entries = 8;
      return std::make_unique<Counting>(own, group, setup_.mutant == "late.forgets");
    });
  }

 private:
  Env& env_;
  const seedbed::Setup& setup_;
};

struct Content final : Client {
  Response attempt(const Operation&, uint64_t) override { return Response::done(); }
  bool retries_are_safe() const override { return true; }
};

RunResult run_late(std::string_view mutant) {
  static const std::vector<ProtocolSpec> kProtocols = [] {
    ProtocolSpec spec{.name = "late", .summary = "counts", .workloads = {"counter"}};
    spec.survives = [](const seedbed::Setup&) { return Tolerance{.servers_down = 1}; };
    spec.make_process = [](Env& env, const seedbed::Setup& setup) {
      return std::make_unique<LateHost>(env, setup);
    };
    spec.make_client = [](Env&, const seedbed::Setup&) { return std::make_unique<Content>(); };
    const std::vector<CheckSpec>& checks = replicated::state_machine_checks();
    spec.checks = embedded_checks(checks, [&checks](const seedbed::Setup& setup) {
      return std::vector<Embedded>{{"never", {.servers = setup.servers}, &checks},
                                   {"late", {.servers = setup.servers}, &checks}};
    });
    spec.mutants = {{"late.forgets", "", "Coherent"},
                    {"raft.b10-vote-before-sync", "", "VoteDurable"}};
    return std::vector{spec};
  }();
  Scenario scenario = parse_scenario(
      "protocol: 'late' check_recovery: true "
      "workload { kind: 'counter' operations: 9 } faults { end_ms: 3000 "
      "dose { fault: 'crash' slots: 4 odds_percent: 100 duration_ms { min: 10 max: 200 } } "
      "dose { fault: 'partition' slots: 4 odds_percent: 100 duration_ms { min: 300 max: 600 } } }",
      "late", "late", kProtocols);
  if (!mutant.empty()) set_mutant(scenario, mutant);
  return Runner().run(scenario, 1);
}

TEST(StateMachine, PassesItsChecksBesideAGroupThatNeverStarts) {
  const RunResult result = run_late("");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

TEST(StateMachine, ThatLosesStateInASnapshotIsNotCoherent) {
  const RunResult result = run_late("late.forgets");
  ASSERT_EQ(result.reason_check, "Coherent");
  for (const CheckResult& check : result.checks) {
    if (check.name != "Coherent") continue;
    EXPECT_EQ(check.contrast.actual, "the count is 0");
  }
}

TEST(StateMachine, ShowsABugOfRaftUnderTheNameOfItsComponent) {
  const RunResult result = run_late("raft.b10-vote-before-sync");
  EXPECT_EQ(result.reason_check, "VoteDurable");
  EXPECT_TRUE(result.reason.starts_with("in late, ")) << result.reason;
}

}  // namespace
}  // namespace seedbed
