// Timeouts that follow the round trip.
#include "sim/world/round_trips.h"

#include <gtest/gtest.h>

#include <vector>

namespace seedbed {
namespace {

using namespace std::chrono_literals;

class AdaptiveTimeouts : public ::testing::Test {
 protected:
  static constexpr Duration kLeast = 100ms;
  static constexpr RoundTrips::Route kFar{NodeId{1}, 7};
  static constexpr RoundTrips::Route kOther{NodeId{2}, 7};

  RoundTrips::Call send(RoundTrips::Route route = kFar) {
    return {.number = ++calls, .route = route, .least = kLeast, .sent = now};
  }
  Duration timeout(RoundTrips::Route route = kFar) { return round_trips.timeout(send(route)); }

  void answer_after(Duration elapsed, RoundTrips::Route route = kFar) {
    const RoundTrips::Call call = send(route);
    now += elapsed;
    if (elapsed < round_trips.timeout(call)) return round_trips.note_answer(call, now);
    round_trips.note_timeout(call);
    round_trips.note_late_answer(call.number, now);
  }
  uint64_t stay_silent() {
    const RoundTrips::Call call = send();
    now += round_trips.timeout(call);
    round_trips.note_timeout(call);
    return call.number;
  }
  void learn_slow_route() {
    answer_after(300ms);
    EXPECT_EQ(timeout(), kLeast);
    answer_after(300ms);
    EXPECT_EQ(timeout(), 600ms);
  }

  RoundTrips round_trips;
  NodeTime now{};
  uint64_t calls = 0;
};

TEST_F(AdaptiveTimeouts, RiseAfterTwoSlowAnswersAndFallAfterFastOnes) {
  learn_slow_route();
  answer_after(1ms);
  EXPECT_GT(timeout(), 500ms);
  for (int i = 0; i < 20; ++i) answer_after(1ms);
  EXPECT_EQ(timeout(), kLeast);
}

TEST_F(AdaptiveTimeouts, IgnoreOnePauseOfThePeer) {
  const std::vector<uint64_t> held{stay_silent(), stay_silent(), stay_silent()};
  now += 1s;
  for (const uint64_t number : held) round_trips.note_late_answer(number, now);
  EXPECT_EQ(timeout(), kLeast);
}

TEST_F(AdaptiveTimeouts, IgnoreSlowAnswersAmongFastOnes) {
  for (const Duration elapsed : {300ms, 1ms, 300ms}) answer_after(elapsed);
  EXPECT_EQ(timeout(), kLeast);
}

TEST_F(AdaptiveTimeouts, AtMostDoubleForOneStrayAnswer) {
  learn_slow_route();
  answer_after(30s);
  EXPECT_GT(timeout(), 600ms);
  EXPECT_LE(timeout(), 1200ms);
}

TEST_F(AdaptiveTimeouts, AtMostDoubleForABurstOfLateAnswers) {
  learn_slow_route();
  const std::vector<uint64_t> held{stay_silent(), stay_silent(), stay_silent()};
  const Duration before = timeout();
  now += 5s;
  for (const uint64_t number : held) round_trips.note_late_answer(number, now);
  EXPECT_EQ(timeout(), 2 * before);
}

TEST_F(AdaptiveTimeouts, ReachSeveralSecondsOnlyInSteps) {
  for (int i = 0; i < 2; ++i) answer_after(3s);
  EXPECT_EQ(timeout(), 1s);
  for (int i = 0; i < 5; ++i) answer_after(3s);
  EXPECT_EQ(timeout(), 6s);
  EXPECT_EQ(timeout(kOther), 1s);
}

TEST_F(AdaptiveTimeouts, ReturnToTheMinimumForADeadPeer) {
  learn_slow_route();
  for (int i = 0; i < 10; ++i) stay_silent();
  EXPECT_EQ(timeout(), kLeast);
}

TEST_F(AdaptiveTimeouts, OfANewRouteAreThoseOfTheSlowestUntilItAnswers) {
  learn_slow_route();
  EXPECT_EQ(timeout(kOther), 600ms);
  answer_after(1ms, kOther);
  EXPECT_EQ(timeout(kOther), kLeast);
  EXPECT_EQ(timeout(), 600ms);
}

}  // namespace
}  // namespace seedbed
