#include "sim/os/supervisor/spin/spin_state.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <vector>

namespace seedbed::guest {
namespace {

constexpr SpinState::Loop kLoopWithLock{.period = 9, .atomics = 2, .registers = 7};

void step_into_loop(SpinState& spin, SpinCounters& counters, const SpinState::Loop& loop) {
  spin.resume();
  spin.park(loop);
  spin.end_step(counters);
}

TEST(SpinStates, ARetryIsProgressOnlyIfTheRegistersHaveChanged) {
  SpinState spin;
  SpinCounters counters;
  step_into_loop(spin, counters, kLoopWithLock);
  spin.unpark(counters);
  step_into_loop(spin, counters, kLoopWithLock);
  EXPECT_EQ(counters.progress, 1);
  EXPECT_FALSE(spin.has_news(counters));
  spin.unpark(counters);
  step_into_loop(spin, counters, {.period = 9, .atomics = 2, .registers = 8});
  EXPECT_EQ(counters.progress, 2);
}

TEST(SpinStates, WithoutProgressALoopTurnsOnceForEachAtomicInstruction) {
  SpinState spin;
  SpinCounters counters;
  step_into_loop(spin, counters, kLoopWithLock);
  std::vector<size_t> places;
  while (spin.can_turn() && places.size() < 9) {
    spin.unpark(counters);
    places.push_back(spin.atomic_to_park_at(kLoopWithLock.atomics));
    step_into_loop(spin, counters, kLoopWithLock);
  }
  EXPECT_EQ(places, (std::vector<size_t>{2, 1}));
}

TEST(SpinStates, TheTurnOfAnotherThreadCausesARetryButNoTurn) {
  SpinState spin;
  SpinCounters counters;
  step_into_loop(spin, counters, kLoopWithLock);
  ++counters.turns;
  ASSERT_TRUE(spin.has_news(counters));
  spin.unpark(counters);
  EXPECT_EQ(counters.turns, 1);
  EXPECT_EQ(spin.resume().period, kLoopWithLock.period);
}

TEST(SpinStates, ASignalEndsTheLoopButNotTheLeavingOfOne) {
  SpinState spin;
  SpinCounters counters;
  step_into_loop(spin, counters, kLoopWithLock);
  spin.interrupt();
  EXPECT_EQ(spin.resume().period, 0);
  spin.leave();
  spin.interrupt();
  EXPECT_TRUE(spin.finish_leaving());
  EXPECT_FALSE(spin.finish_leaving());
}

TEST(SpinStates, AParkedThreadCannotResume) {
  SpinState spin;
  spin.park(kLoopWithLock);
  EXPECT_DEATH(spin.resume(), "kUnparked");
}

}  // namespace
}  // namespace seedbed::guest
