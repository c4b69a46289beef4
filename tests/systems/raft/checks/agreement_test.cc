// ReplicasAgree judges the entries that replicas had time to agree on, even if one is silent.
#include <gtest/gtest.h>

#include <memory>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/core/limits.h"
#include "sim/world/message.h"

namespace seedbed::raft {
namespace {

// Three servers that have applied ten entries when the faults end at 10 s. The last client is done
// at 11 s, and the run ends at 13 s.
class Ending {
 public:
  Ending() : check_(make_replicas_agree({NodeId{1}, NodeId{2}, NodeId{3}}, 1s)) {
    for (uint32_t node = 1; node <= 3; ++node) start(node);
    at(10s);
    for (uint32_t node = 1; node <= 3; ++node) apply(node, 10);
    tell({.kind = EventKind::kHeal});
  }

  void at(Duration time) { now_ = kStart + time; }
  void start(uint32_t node) { tell({.kind = EventKind::kStart, .node = NodeId{node}}); }
  void crash(uint32_t node) { tell({.kind = EventKind::kCrash, .node = NodeId{node}}); }
  void apply(uint32_t node, uint64_t index, uint64_t state = 0) {
    wire::Applied said;
    said.mutable_entry()->set_index(index);
    said.set_state_hash(state + index);
    tell({.kind = EventKind::kProbe,
          .node = NodeId{node},
          .value = message_type<wire::Applied>().hash,
          .payload = &said});
  }
  void outside(uint32_t node) { tell({.kind = EventKind::kOutside, .node = NodeId{node}}); }
  void last_answer() {
    at(11s);
    tell({.kind = EventKind::kReturn, .node = NodeId{4}});
  }
  CheckResult end() {
    at(13s);
    tell({.kind = EventKind::kEnd, .value = static_cast<uint64_t>(RunEnd::kCompleted)});
    check_->finish();
    return check_->result();
  }

 private:
  void tell(TraceEvent event) {
    event.time = now_;
    event.index = EventIndex{++events_};
    if (check_->interests().contains(event.kind)) check_->on_event(event);
  }

  std::unique_ptr<Checker> check_;
  Time now_ = kStart;
  uint64_t events_ = 0;
};

TEST(ReplicasAgree, PassesIfAllHaveWhatOneHas) {
  Ending run;
  run.last_answer();
  const CheckResult result = run.end();
  EXPECT_EQ(result.status, CheckStatus::kPass) << result.message;
  EXPECT_EQ(result.evaluated, 3u);
}

TEST(ReplicasAgree, AsksNobodyForWhatHasJustBeenApplied) {
  Ending run;
  run.last_answer();
  run.at(12900ms);
  run.apply(1, 11);  // a command that was late
  EXPECT_EQ(run.end().status, CheckStatus::kPass);
}

TEST(ReplicasAgree, AsksForWhatWasAppliedLongEnoughBeforeTheEnd) {
  for (const bool late : {false, true}) {
    Ending run;
    if (!late) run.apply(1, 11);
    run.last_answer();
    run.at(11900ms);
    if (late) run.apply(1, 11);
    const CheckResult result = run.end();
    EXPECT_EQ(result.status, CheckStatus::kLiveness);
    EXPECT_EQ(result.message,
              "n2 was healed and had the time to apply 11 entries, and has applied 10");
  }
}

TEST(ReplicasAgree, AsksAServerThatSaysNothing) {
  Ending run;
  run.crash(2);
  run.start(2);
  run.last_answer();
  const CheckResult result = run.end();
  EXPECT_EQ(result.status, CheckStatus::kLiveness);
  EXPECT_EQ(result.message,
            "n2 was healed and had the time to apply 10 entries, and has applied none since it was "
            "started");
}

TEST(ReplicasAgree, AsksAServerThatStoppedByItselfAfterTheFaults) {
  for (const bool left : {false, true}) {
    Ending run;
    if (left) run.outside(2);
    run.crash(2);
    run.start(2);
    run.crash(2);
    run.last_answer();
    EXPECT_EQ(run.end().status, left ? CheckStatus::kPass : CheckStatus::kLiveness);
  }
}

TEST(ReplicasAgree, ComparesStates) {
  Ending run;
  run.apply(1, 11);
  run.apply(2, 11);
  run.apply(3, 11, 7);
  run.last_answer();
  const CheckResult result = run.end();
  EXPECT_EQ(result.status, CheckStatus::kViolation);
  EXPECT_EQ(result.message, "n1 and n3 came to different states by the same 11 entries");
}

}  // namespace
}  // namespace seedbed::raft
