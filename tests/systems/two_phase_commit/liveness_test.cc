// Fairness on hot keys, and mechanisms that timeouts would cover for.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/two_phase_commit/checks/invariants.h"
#include "protocols/two_phase_commit/spec.h"
#include "protocols/two_phase_commit/two_phase_commit.pb.h"
#include "sim/check/payload.h"
#include "sim/core/arena/arena.h"
#include "tests/storm.h"

namespace seedbed::two_phase_commit {
namespace {

constexpr std::string_view kHotKeys = R"(
  description: "twelve clients on two keys"
  protocol: "two_phase_commit"
  options { coordinators: 2 strict_liveness: true }
  servers: 6
  clients: 12
  workload { kind: "books" operations: 60 keys: 2 think_ms { min: 0 max: 5 } final_operations: 32 }
  disk { sync_mean_us { min: 10000 max: 15000 } }
  clocks { max_offset_ms: 10000 }
  faults { end_ms: 1000 }
  limits { settle_ms: 4000 finish_ms: 60000 }
)";

class LivenessTest : public StormTest {
 protected:
  LivenessTest() : StormTest(spec(), kHotKeys) {}

  Scenario coordinator_lost() const {
    return storm({"workload.final_operations=1", "workload.keys=8", "workload.operations=200",
                  "workload.minimum_ok_percent=1", "faults.dose[isolate_leader].odds_percent=100",
                  "faults.dose[isolate_leader].for_good_percent=100"});
  }
};

TEST_F(LivenessTest, NoClientStarvesIfTheClocksOfCoordinatorsDiffer) {
  expect_passes(storm(), 6);
  EXPECT_EQ(broken(with("two_phase_commit.local-timestamps", storm()), "Progress", 2), 1u);
}

TEST_F(LivenessTest, NoClientStarvesIfLeadersOfGroupsWaitForLocks) {
  expect_passes(storm({"servers=9", "options.coordinators=1", "options.replicas=3"}), 6);
}

TEST_F(LivenessTest, ClientsThatTimeOutDoNotClogTheQueueOfALock) {
  const Scenario scenario = storm(
      {"options.lock_wait_ms=600000", "options.idle_ms=600000", "workload.final_operations=2"});
  expect_passes(scenario, 30);
}

TEST_F(LivenessTest, WoundWaitPreventsDeadlocksWithoutTimeouts) {
  const Scenario scenario = storm({"options.lock_wait_ms=600000", "options.idle_ms=600000",
                                   "options.request_timeout_ms=600000", "options.open_ms=600000",
                                   "workload.final_operations=2"});
  expect_passes(scenario, 3);
  EXPECT_EQ(broken(with("two_phase_commit.never-wounds", scenario), "Progress", 3), 1u);
}

TEST_F(LivenessTest, AnAbortThatIsNotSentIsNoticed) {
  EXPECT_EQ(broken(with("two_phase_commit.silent-abort", storm()), "Cleanup", 1), 1u);
}

TEST_F(LivenessTest, ALostCoordinatorDoesNotExcuseIdleWork) {
  EXPECT_EQ(broken(coordinator_lost(), "Cleanup", 5), 0u);
  EXPECT_EQ(broken(with("two_phase_commit.keeps-idle-work", coordinator_lost()), "Cleanup", 5), 1u);
}

TEST_F(LivenessTest, ABlockedParticipantMustKeepAsking) {
  const Scenario scenario = with("two_phase_commit.never-asks", coordinator_lost());
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    for (const CheckResult& check : runner.run(scenario, seed).checks) {
      if (check.name != "AC5") continue;
      EXPECT_NE(check.status, CheckStatus::kExpectedWeakness) << "seed " << seed;
      if (check.message.ends_with("does not ask for the decision")) return;
    }
  }
  FAIL() << "no participant was blocked";
}

// Shows a checker a suffix on every key in each Request. Locks on disk keep their keys.
template <class Request>
class WithKeySuffix final : public EventSink {
 public:
  WithKeySuffix(std::unique_ptr<Checker> checker, std::string_view suffix)
      : checker_(std::move(checker)), suffix_(suffix) {}

  EventKinds interests() const override { return checker_->interests(); }
  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    // A client that has lost a coordinator would otherwise not be judged.
    if (event.kind == EventKind::kOutside && event.node == NodeId{7}) return;
    const auto* request = payload_as<Request>(event);
    if (request == nullptr) return checker_->on_event(event);
    Request renamed = *request;
    for (wire::Step& step : *renamed.mutable_steps()) step.mutable_key()->append(suffix_);
    TraceEvent changed = event;
    changed.payload = &renamed;
    checker_->on_event(changed);
  }
  CheckResult finish() {
    checker_->finish();
    return checker_->result();
  }

 private:
  std::unique_ptr<Checker> checker_;
  std::string suffix_;
};

LedgerPtr new_ledger() {
  return std::make_shared<Ledger>(
      roles_of({NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}, NodeId{6}}, 2));
}

TEST_F(LivenessTest, AClientOfTheShopIsExcusedOnlyIfItAskedForABlockedRow) {
  Scenario scenario = coordinator_lost();
  set_field(scenario, "workload.kind=orders");
  set_field(scenario, "workload.final_operations=8");
  set_field(scenario, "workload.keys=1");
  set_field(scenario, "faults.end_ms=3000");
  // Most requests of the shop avoid a blocked row, so only a bound that nobody can keep stalls c7.
  const LivenessOptions options{.clients = {NodeId{7}}, .bound = 1ns};
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    WithKeySuffix<wire::Run::Request> same_keys(make_progress(new_ledger(), options), "");
    WithKeySuffix<wire::Run::Request> other_keys(make_progress(new_ledger(), options), "-other");
    runner.run(scenario, seed, {.watchers = {&same_keys, &other_keys}});
    if (same_keys.finish().weakness != "2PC-W1") continue;
    EXPECT_EQ(other_keys.finish().status, CheckStatus::kLiveness);
    return;
  }
  FAIL() << "no client was blocked";
}

TEST_F(LivenessTest, ATimeoutOnAnotherKeyIsNotBlamedOnABlockedTransaction) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    WithKeySuffix<wire::Work::Request> same_keys(make_strict_ac5(new_ledger(), 1s), "");
    WithKeySuffix<wire::Work::Request> other_keys(make_strict_ac5(new_ledger(), 1s), "-other");
    runner.run(coordinator_lost(), seed, {.watchers = {&same_keys, &other_keys}});
    if (same_keys.finish().weakness != "2PC-W1") continue;
    EXPECT_EQ(other_keys.finish().status, CheckStatus::kPass);
    return;
  }
  FAIL() << "no participant was blocked";
}

}  // namespace
}  // namespace seedbed::two_phase_commit
