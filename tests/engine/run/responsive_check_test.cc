// The check Responsive on written traces, and its samples in real runs.
#include "sim/run/availability/responsive_check.h"

#include <gtest/gtest.h>

#include <string>

#include "sim/run/run.h"
#include "tests/engine/check/script.h"
#include "tests/engine/run/memory_store.h"

namespace seedbed {
namespace {

// The servers are n1 and n2, the clients c3 and c4. The faults end at 5 s; samples begin at 9 s.
class Responsive : public ::testing::Test {
 protected:
  void SetUp() override {
    run::Availability& promise = *scenario.mutable_availability();
    promise.set_recovery_ms(1000);
    promise.set_latency_ms(100);
    promise.set_degraded_latency_ms(400);
    promise.set_planned_pause_ms(300);
    promise.set_samples(10);
    script.at(5000, EventKind::kHeal);
    script.at(9000, EventKind::kReached).id = kSamplingBegins.hash();
    script.at(20'000, EventKind::kEnd);
  }

  void get(int64_t from, int64_t to, const Response& response = Response::absent()) {
    script.operation(3, Operation::get("x"), response, from, to);
  }
  void begin_fault(const std::string& name) {
    script.at(1000, EventKind::kFaultBegin, 1);
    script.name(name);
    script.bytes("n1");
  }
  void message(int64_t time, EventKind kind, uint32_t server) {
    script.at(time, kind, 3).peer = NodeId{server};
    script.name(kind == EventKind::kSend ? "kv.Read.Request" : "kv.Read.Response");
  }
  void ask_silent_n2_and_then_n1() {
    for (const int64_t time : {9100, 9200, 9300}) {
      get(time, time + 50);
      message(time, EventKind::kSend, 2);
      message(time + 40, EventKind::kSend, 1);
      message(time + 45, EventKind::kReceive, 1);
    }
  }
  CheckResult judged() {
    return script.play(
        *responsive_check().make({.clients = {NodeId{3}, NodeId{4}}, .scenario = &scenario}));
  }

  run::Scenario scenario;
  Script script;
};

TEST_F(Responsive, BoundsThePauseOfAPlannedOperationUnlessSomethingHasFailed) {
  begin_fault("transfer_leadership");
  get(1000, 1300);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
  get(2000, 2200, Response::fail("no leader"));
  get(2210, 2400);
  EXPECT_EQ(judged().message, "c3 had no answer for 400 ms in a run without a failure");
  EXPECT_EQ(judged().facts.at(0).text, "the last planned operation: transfer_leadership n1");
  script.at(2100, EventKind::kDrop, 1).value = static_cast<uint64_t>(DropReason::kLoss);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

TEST_F(Responsive, CountsAStallFromTheHealingOrFromTheLastAnswer) {
  get(4900, 6500);
  EXPECT_EQ(judged().message, "no client had an answer for 1500 ms after the faults were over");
  script.ok(4, Operation::get("y"), Response::absent(), 5600, 5700);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

TEST_F(Responsive, JudgesNothingWhileAFaultStaysOnAServerThatIsNotLost) {
  begin_fault("slow_disk");
  get(5000, 8000);
  EXPECT_EQ(judged().evaluated, 0U);
  script.at(5000, EventKind::kOutside, 1);
  EXPECT_EQ(judged().status, CheckStatus::kLiveness);
}

TEST_F(Responsive, ToleratesTwoSlowSamplesButNotThree) {
  get(9100, 9250);
  get(9300, 9310, Response::fail("busy"));
  get(9400, 9410, Response::refused("too long"));
  EXPECT_EQ(judged().status, CheckStatus::kPass);
  get(9500, 9650);
  EXPECT_EQ(judged().message,
            "a get took 150 ms, although it ran alone, 4500 ms after the faults were over");
}

TEST_F(Responsive, AllowsTheDegradedLatencyOnlyWhileAServerIsLost) {
  get(9100, 9450);
  EXPECT_EQ(judged().status, CheckStatus::kLiveness);
  script.at(5000, EventKind::kOutside, 2);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
  scenario.mutable_availability()->clear_degraded_latency_ms();
  EXPECT_EQ(judged().evaluated, 0U);
}

TEST_F(Responsive, NamesASilentServerAlthoughEveryOperationIsFast) {
  ask_silent_n2_and_then_n1();
  EXPECT_EQ(judged().message, "n2 is reachable, but did not reply to 3 requests in time");
  script.at(5000, EventKind::kOutside, 2);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

TEST_F(Responsive, DoesNotCountTheTimeThatAClientSpendsOnALostServer) {
  script.at(5000, EventKind::kOutside, 2);
  get(5100, 7000);
  EXPECT_EQ(judged().status, CheckStatus::kLiveness);
  message(6000, EventKind::kSend, 2);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

TEST_F(Responsive, ForgivesAStaleRouteOnce) {
  for (const auto& [time, status] :
       {std::pair(9100, CheckStatus::kPass), std::pair(9600, CheckStatus::kLiveness)}) {
    get(time, time + 400);
    script.at(time, EventKind::kDrop, 3).value = static_cast<uint64_t>(DropReason::kUnserved);
    EXPECT_EQ(judged().status, status);
  }
}

TEST_F(Responsive, LetsTheSystemRecoverFromAMessageThatArrivesLongAfterTheHealing) {
  script.at(4000, EventKind::kFault, 1).value = static_cast<uint64_t>(Duration(5s).count());
  script.name("late_message");
  get(9100, 9500);
  EXPECT_EQ(judged().status, CheckStatus::kPass);
  get(10'100, 10'500);
  EXPECT_EQ(judged().status, CheckStatus::kLiveness);
}

TEST_F(Responsive, DoesNotForgiveAStallAtAServerThatHasNotBegunToServe) {
  get(5100, 7000);
  script.at(6900, EventKind::kDrop, 3).value = static_cast<uint64_t>(DropReason::kUnserved);
  EXPECT_EQ(judged().status, CheckStatus::kLiveness);
}

TEST_F(Responsive, LeavesOutRequestsThatWaitByDesign) {
  ask_silent_n2_and_then_n1();
  scenario.mutable_availability()->add_exempt("Read");
  EXPECT_EQ(judged().status, CheckStatus::kPass);
}

RunResult run_store(const std::string& more, const std::string& mutant = "", int keys = 5) {
  const ProtocolSpec spec = memory_store();
  Scenario scenario = parse_scenario(
      "protocol: 'memory_store' servers: 1 clients: 2 faults { end_ms: 1000 } "
      "workload { kind: 'register' operations: 4 final_operations: 1 } " +
          more,
      "s", "s", {&spec, 1});
  scenario.data.mutable_workload()->set_keys(keys);
  if (!mutant.empty()) set_mutant(scenario, mutant);
  return Runner().run(scenario, 1);
}

TEST(Samples, FindAServerThatHangsAfterTheClientsHaveFinished) {
  const std::string promise = "availability { recovery_ms: 500 latency_ms: 100 samples: 10 }";
  const RunResult correct = run_store(promise);
  EXPECT_EQ(correct.verdict, Verdict::kPass) << correct.reason;
  EXPECT_EQ(correct.operations.ok, run_store("").operations.ok + 2 + 10);
  EXPECT_EQ(run_store("", "store.hangs").verdict, Verdict::kPass);
  EXPECT_EQ(run_store(promise, "store.hangs").reason_check, kResponsive);
}

TEST(Samples, AreTheOnlyPartOfThePromiseThatChangesARun) {
  EXPECT_EQ(run_store("availability { latency_ms: 100 }").trace_hash, run_store("").trace_hash);
}

TEST(Samples, NeedNoStatedLatencyButNoneOfZero) {
  EXPECT_EQ(run_store("availability { samples: 10 }").verdict, Verdict::kPass);
  EXPECT_THROW(run_store("availability { samples: 10 latency_ms: 0 }"), ConfigError);
}

constexpr const char* kConcurrentPromise =
    "availability { recovery_ms: 500 latency_ms: 100 samples: 20 concurrent_latency_ms: 100 }";

TEST(Samples, FindAServerThatStarvesConcurrentRequestsOnlyIfTheyAreConcurrent) {
  EXPECT_EQ(run_store(kConcurrentPromise).verdict, Verdict::kPass);
  const std::string alone = "availability { recovery_ms: 500 latency_ms: 100 samples: 20 }";
  EXPECT_EQ(run_store(alone, "store.starves").verdict, Verdict::kPass);
  const RunResult result = run_store(kConcurrentPromise, "store.starves");
  EXPECT_EQ(result.reason_check, kResponsive);
  EXPECT_NE(result.reason.find("the operations beside it had other keys"), std::string::npos);
}

TEST(Samples, OnOneKeyNeverOverlap) {
  EXPECT_EQ(run_store(kConcurrentPromise, "store.starves", /*keys=*/1).verdict, Verdict::kPass);
}

// The server and c3 are in one zone, and c2 is in the other.
TEST(Samples, ShowTheRoundTripBetweenZones) {
  const auto verdict = [](const std::string& zones, const std::string& latency_ms) {
    return run_store("network { zone_round_trip_ms: 150 } zones: " + zones +
                     " availability { recovery_ms: 500 samples: 10 latency_ms: " + latency_ms + "}")
        .verdict;
  };
  EXPECT_EQ(verdict("2", "150"), Verdict::kLiveness);
  EXPECT_EQ(verdict("2", "170"), Verdict::kPass);
  EXPECT_EQ(verdict("1", "20"), Verdict::kPass);
}

}  // namespace
}  // namespace seedbed
