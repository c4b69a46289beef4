// The controller, the retry budget and the store, without a world.
#include <gtest/gtest.h>

#include "protocols/modes/core/controller.h"
#include "protocols/modes/core/retry_budget.h"
#include "protocols/modes/core/store.h"

namespace seedbed::modes {
namespace {

wire::Options controller_options() {
  wire::Options options;
  options.set_contact_timeout_ms(400);
  options.set_max_staleness_ms(900);
  options.set_dwell_ms(200);
  options.set_max_queue_ms(50);
  return options;
}

class ModeController : public ::testing::Test {
 protected:
  // Lets 100 ms pass, after which a probe is answered.
  wire::Mode probe(bool catches_up = true, bool replicas_complete = true) {
    now += 100ms;
    controller.observed().contact = now;
    if (catches_up) controller.observed().synced = now;
    controller.observed().replicas_complete = replicas_complete;
    return controller.update(now);
  }
  void reach_target() {
    for (int i = 0; i < 7; ++i) probe();
    ASSERT_EQ(controller.update(now), wire::TARGET);
  }

  NodeTime now{};
  Controller controller{controller_options(), Rules(), now};
};

TEST_F(ModeController, RisesOneModeAtATimeAfterTheDwellTime) {
  EXPECT_EQ(controller.update(now), wire::FLOOR);
  for (const wire::Mode due : {wire::RECOVERY, wire::RECOVERY, wire::RECOVERY, wire::DEGRADED,
                               wire::DEGRADED, wire::DEGRADED, wire::TARGET}) {
    EXPECT_EQ(probe(), due) << nanoseconds(now);
  }
}

TEST_F(ModeController, DropsToFloorAtOnceWhenContactIsLost) {
  reach_target();
  EXPECT_EQ(controller.update(now + 400ms), wire::TARGET);
  EXPECT_EQ(controller.update(now + 401ms), wire::FLOOR);
}

TEST_F(ModeController, AReplicaThatFlapsKeepsTheServerInDegraded) {
  reach_target();
  for (int i = 0; i < 20; ++i) EXPECT_EQ(probe(true, i % 3 != 0), wire::DEGRADED) << i;
}

TEST_F(ModeController, StaysInRecoveryUntilItHasCaughtUpSinceEnteringIt) {
  reach_target();
  now += 401ms;
  ASSERT_EQ(controller.update(now), wire::FLOOR);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(probe(false), wire::RECOVERY);
  EXPECT_EQ(controller.update(now += 99ms), wire::RECOVERY);
  controller.observed().synced = now;
  EXPECT_EQ(controller.update(now += 1ms), wire::DEGRADED);
}

TEST_F(ModeController, ALongQueueDegradesTheServer) {
  reach_target();
  controller.observed().busy_until = now + 51ms;
  EXPECT_EQ(controller.update(now), wire::DEGRADED);
  EXPECT_EQ(controller.reason(), "it is overloaded");
}

TEST(ModesRetryBudget, AllowsABurstAndThenOneRetryForTenSuccesses) {
  const NodeTime now{};
  RetryBudget budget(10, now);
  for (int i = 0; i < RetryBudget::kMaxTokens; ++i) EXPECT_TRUE(budget.withdraw(now));
  for (int i = 0; i < 10; ++i) {
    EXPECT_FALSE(budget.withdraw(now));
    budget.deposit();
  }
  EXPECT_TRUE(budget.withdraw(now));
  EXPECT_FALSE(budget.withdraw(now));
  EXPECT_TRUE(budget.withdraw(now + RetryBudget::kTimePerToken));
}

TEST(ModesStore, ExecutesACommandOnceAlsoAfterASnapshot) {
  wire::Command command;
  command.set_sequence(2);
  command.add_steps()->set_key("k");
  wire::Step& append = *command.add_steps() = command.steps(0);
  append.set_act(wire::Step::APPEND);
  append.set_value("a");
  Store first;
  ASSERT_TRUE(first.apply(command.SerializeAsString()));
  Store store;
  ASSERT_TRUE(store.restore(first.bytes()));
  EXPECT_EQ(store.apply(command.SerializeAsString()).value().at(0).value, std::nullopt);
  command.set_sequence(1);
  EXPECT_FALSE(store.apply(command.SerializeAsString()));
  EXPECT_EQ(store.get("k"), "a");
}

}  // namespace
}  // namespace seedbed::modes
