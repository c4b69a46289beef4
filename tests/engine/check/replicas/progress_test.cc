#include "sim/check/replicas/progress.h"

#include <gtest/gtest.h>

#include "sim/core/limits.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"

namespace seedbed {
namespace {

constexpr NodeId kClient{4};

class ProgressTest : public ::testing::Test {
 protected:
  void at(Duration time, EventKind kind, uint64_t id = 0, Outcome outcome = Outcome::kOk) {
    checker.on_event({.index = EventIndex{++index},
                      .time = kStart + time,
                      .kind = kind,
                      .node = kind == EventKind::kHeal ? kWorld : kClient,
                      .id = id,
                      .value = kind == EventKind::kReturn ? static_cast<uint64_t>(outcome) : 0,
                      .name = "get"});
  }
  void returns(Duration time, uint64_t id, const Response& response) {
    history::Operation payload;
    store(response, &payload);
    checker.on_event({.index = EventIndex{++index},
                      .time = kStart + time,
                      .kind = EventKind::kReturn,
                      .node = kClient,
                      .id = id,
                      .value = static_cast<uint64_t>(response.outcome),
                      .name = "get",
                      .payload = &payload});
  }
  void ends(Duration time, RunEnd end) {
    checker.on_event({.index = EventIndex{++index},
                      .time = kStart + time,
                      .kind = EventKind::kEnd,
                      .value = static_cast<uint64_t>(end)});
  }
  CheckStatus finish() {
    checker.finish();
    return checker.result().status;
  }
  ProgressChecker checker{"Progress", {kClient}, 10s};
  uint64_t index = 0;
};

TEST_F(ProgressTest, HoldsWhenAnOperationEndsOkInTime) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  at(3s, EventKind::kReturn, 1);
  EXPECT_EQ(finish(), CheckStatus::kPass);
}

TEST_F(ProgressTest, HoldsForAClientThatHadNothingToAskUntilAfterTheBound) {
  at(1s, EventKind::kHeal);
  at(12s, EventKind::kInvoke, 1);
  at(13s, EventKind::kReturn, 1);
  EXPECT_EQ(finish(), CheckStatus::kPass);
}

TEST_F(ProgressTest, FailsForAClientThatAskedLateBecauseItWasWaiting) {
  at(0s, EventKind::kInvoke, 1);
  at(1s, EventKind::kHeal);
  at(12s, EventKind::kReturn, 1, Outcome::kInfo);
  at(12s, EventKind::kInvoke, 2);
  at(13s, EventKind::kReturn, 2);
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, FailsWhenNothingIsAnswered) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  at(11s, EventKind::kReturn, 1, Outcome::kInfo);
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, CountsARefusalThatTheSpecificationRequires) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  returns(3s, 1, Response::refused("too long"));
  EXPECT_EQ(finish(), CheckStatus::kPass);
}

TEST_F(ProgressTest, DoesNotCountAborts) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  returns(3s, 1, Response::fail("aborted"));
  at(10s, EventKind::kInvoke, 2);
  returns(11s, 2, Response::fail("aborted"));
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, IsInconclusiveWhenTheRunEndsBeforeTheBoundWithAnOpenOperation) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  ends(9s, RunEnd::kCompleted);
  EXPECT_EQ(finish(), CheckStatus::kInconclusive);
}

TEST_F(ProgressTest, FailsWhenAnOperationIsOpenAndNothingCanHappenAnyMore) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  ends(3s, RunEnd::kIdle);
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, IsInconclusiveWhenTheClientStoppedAskingBeforeTheBound) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  at(3s, EventKind::kReturn, 1, Outcome::kInfo);
  EXPECT_EQ(finish(), CheckStatus::kInconclusive);
  EXPECT_NE(checker.result().message.find("only 2.000 s of the 10.000 s"), std::string::npos);
}

TEST_F(ProgressTest, FailsWhenTheAnswerComesTooLate) {
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kInvoke, 1);
  at(12s, EventKind::kReturn, 1);
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, DoesNotCountWhatWasAskedBeforeHealing) {
  at(0s, EventKind::kInvoke, 1);
  at(1s, EventKind::kHeal);
  at(2s, EventKind::kReturn, 1);
  at(3s, EventKind::kInvoke, 2);
  ends(11s, RunEnd::kTimeLimit);
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, FailsWhenAClientStillWaitsForWhatItAskedBeforeHealing) {
  at(0s, EventKind::kInvoke, 1);
  at(1s, EventKind::kHeal);
  at(11s, EventKind::kEnd);
  EXPECT_EQ(finish(), CheckStatus::kLiveness);
}

TEST_F(ProgressTest, DoesNotBlameARunThatEndedEarly) {
  at(0s, EventKind::kInvoke, 1);
  at(1s, EventKind::kHeal);
  at(9s, EventKind::kEnd);
  EXPECT_EQ(finish(), CheckStatus::kInconclusive);
}

TEST_F(ProgressTest, DoesNotWaitForWhatAClientHadAskedWhenItCrashed) {
  at(0s, EventKind::kInvoke, 1);
  at(1s, EventKind::kCrash);
  at(1s, EventKind::kHeal);
  at(11s, EventKind::kEnd);
  EXPECT_EQ(finish(), CheckStatus::kInconclusive);
}

TEST_F(ProgressTest, SaysNothingOfARunThatNeverHealed) {
  at(0s, EventKind::kInvoke, 1);
  EXPECT_EQ(finish(), CheckStatus::kInconclusive);
}

// The faults end at the start. c4 asks at once, and gets its answer after `wait`. Meanwhile c5 gets
// an answer after every `period`, to a request that it made just before or, once, at the start.
CheckResult waiting_behind_another(Duration wait, Duration period, Duration patience) {
  ProgressChecker checker("Progress", {kClient, NodeId{5}}, 10s, patience);
  uint64_t index = 0;
  const auto at = [&](Duration time, EventKind kind, uint32_t node, uint64_t id) {
    checker.on_event({.index = EventIndex{++index},
                      .time = kStart + time,
                      .kind = kind,
                      .node = NodeId{node},
                      .id = id,
                      .value = static_cast<uint64_t>(Outcome::kOk),
                      .name = "get"});
  };
  at(0s, EventKind::kHeal, 0, 0);
  at(0s, EventKind::kInvoke, 4, 1);
  uint64_t id = 2;
  for (Duration asked = 0s; asked + period < wait; asked += period, ++id) {
    at(asked, EventKind::kInvoke, 5, id);
    at(asked + period, EventKind::kReturn, 5, id);
  }
  at(wait, EventKind::kReturn, 4, 1);
  checker.finish();
  return checker.result();
}

TEST(ProgressInAQueue, HoldsWhileOthersAreAnswered) {
  EXPECT_EQ(waiting_behind_another(40s, 9s, 10s).status, CheckStatus::kPass);
  EXPECT_EQ(waiting_behind_another(40s, 9s, 0s).status, CheckStatus::kLiveness);
}

TEST(ProgressInAQueue, FailsWhenLaterRequestsKeepOvertaking) {
  EXPECT_EQ(waiting_behind_another(9s, 100ms, 10s).status, CheckStatus::kPass);
  EXPECT_TRUE(waiting_behind_another(11s, 100ms, 10s)
                  .message.ends_with("while 108 later requests overtook it"));
}

TEST(ProgressInAQueue, FailsWhenTheQueueStandsStillForLongerThanThePatience) {
  EXPECT_EQ(waiting_behind_another(40s, 15s, 16s).status, CheckStatus::kPass);
  EXPECT_TRUE(waiting_behind_another(40s, 15s, 14s)
                  .message.ends_with("and no client was answered for 15.000 s"));
}

}  // namespace
}  // namespace seedbed
