// Crashes the orchestrator after each disk operation, and thus after each log
// record: for example while it releases stock because the payment was declined.
// All invariants must hold after its restart.
#include <gtest/gtest.h>

#include <array>
#include <iostream>
#include <map>
#include <set>

#include "protocols/parts/shop/shop_places.h"
#include "protocols/saga/checks/disks.h"
#include "protocols/saga/spec.h"
#include "sim/core/arena/arena.h"
#include "sim/run/run.h"

namespace seedbed::saga {
namespace {

constexpr NodeId kOrchestrator{1};
constexpr std::string_view kDeclines = R"(
    protocol: "saga"
    options { [type.googleapis.com/seedbed.saga.wire.Options] {
      pieces: 12 declined_percent: 40 checkpoint_every: 30 } }
    servers: 6
    clients: 2
    workload { kind: "purchases" operations: 14 keys: 2 final_operations: 1 minimum_ok_percent: 50 }
    faults { end_ms: 1500 }
    limits { settle_ms: 4000 })";

// Which record was the last in the log when the orchestrator crashed.
class LastRecord final : public EventSink {
 public:
  EventKinds interests() const override {
    return Disks::interests().with(EventKind::kCrash).with(EventKind::kDiskSubmit);
  }
  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    disks_.follow(event);
    if (event.node != kOrchestrator) return;
    if (event.kind == EventKind::kDiskSubmit) ++operations;
    if (event.kind != EventKind::kCrash) return;
    ++crashes;
    if (!disks_.log().empty()) last = disks_.log().back().record;
  }

  uint64_t operations = 0;
  uint64_t crashes = 0;
  Record last;

 private:
  Disks disks_{places_of({NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}, NodeId{6}}, 1)};
};

FaultPlan crash_behind(uint64_t operation) {
  return {
      .faults = {{.id = 1,
                  .kind = FaultKind::kCrash,
                  .begin = {.node = kOrchestrator, .deed = Deed::kDiskOperation, .nth = operation},
                  .duration = 100ms,
                  .targets = {kOrchestrator}}}};
}

TEST(CrashTest, EverythingAddsUpAfterACrashBehindEachRecord) {
  const std::array<ProtocolSpec, 1> protocols{spec()};
  const Scenario scenario = parse_scenario(kDeclines, "declines", "declines", protocols);
  Runner runner;
  LastRecord calm;
  (void)runner.run(scenario, 1, {.watchers = {&calm}});
  std::map<Kind, uint64_t> crashes;
  std::set<std::string> records;
  for (uint64_t operation = 1; operation <= calm.operations; ++operation) {
    LastRecord seen;
    const RunResult result =
        runner.run(scenario, 1, {.watchers = {&seen}, .more_faults = crash_behind(operation)});
    EXPECT_EQ(result.verdict, Verdict::kPass) << "operation " << operation << ": " << result.reason;
    if (seen.crashes == 0) continue;  // the crash fell after the end of the faults
    ++crashes[seen.last.kind];
    records.insert(static_cast<char>(seen.last.kind) + encode(seen.last));
  }
  // START and STEP_FAIL share one write with the records that follow from them.
  for (const Kind kind : {Kind::kTakeOver, Kind::kStepStart, Kind::kStepDone, Kind::kCompStart,
                          Kind::kCompDone, Kind::kEnd}) {
    EXPECT_GT(crashes[kind], 0u) << to_string(kind);
    std::cout << crashes[kind] << " crashes behind " << to_string(kind) << "\n";
  }
  std::cout << records.size() << " records were the last before a crash\n";
  EXPECT_GT(records.size(), 40u);
}

}  // namespace
}  // namespace seedbed::saga
