#include "sim/check/replicas/availability.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

// One replica, n1, and one client, c2. The faults are over at 1 s, and the run ends at 6 s.
class OneReplica : public ::testing::Test {
 protected:
  void starts_and_recovers(int64_t time) {
    script_.at(time, EventKind::kStart, 1);
    script_.at(time, EventKind::kProbe, 1);
  }
  void receives(int64_t time, uint64_t number) {
    TraceEvent& event = script_.at(time, EventKind::kReceive, 1);
    event.peer = NodeId{2};
    event.id = number;
  }
  void answers(int64_t time) { script_.at(time, EventKind::kSend, 1).peer = NodeId{2}; }
  CheckResult judged() {
    script_.at(1000, EventKind::kHeal);
    script_.at(6000, EventKind::kEnd);
    AvailabilityChecker checker(
        "Available", {.replicas = {NodeId{1}},
                      .is_ready = [](const TraceEvent&) { return true; },
                      .request_number = [](const TraceEvent& event) { return event.id; }});
    return script_.play(checker);
  }

  Script script_;
};

TEST_F(OneReplica, OwesNoAnswerToARequestThatIsSupersededRecentOrLostInACrash) {
  starts_and_recovers(0);
  receives(100, 1);
  script_.at(200, EventKind::kCrash, 1);
  starts_and_recovers(300);
  receives(400, 3);
  answers(500);
  receives(600, 2);
  receives(5000, 4);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

TEST_F(OneReplica, MustAnswerARequest) {
  starts_and_recovers(0);
  receives(1500, 1);
  const CheckResult result = judged();
  EXPECT_EQ(result.status, CheckStatus::kLiveness);
  EXPECT_EQ(result.message, "n1 got a request from c2 at 1.500s, and has never answered it");
}

TEST_F(OneReplica, MustRecover) {
  script_.at(900, EventKind::kStart, 1);
  EXPECT_EQ(judged().message, "n1 started at 0.900s, and has not recovered by the end of the run");
}

TEST_F(OneReplica, IsNotJudgedOutsideOfTheHealedCore) {
  script_.at(900, EventKind::kStart, 1);
  script_.at(1001, EventKind::kOutside, 1);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

}  // namespace
}  // namespace seedbed
