// The models behind FollowsModel, and the check Redirects.
#include "protocols/parts/mover/checks/model.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "protocols/parts/replicated/invariants_redirects.h"
#include "protocols/sharding/sharding.pb.h"
#include "sim/core/codec.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::sharding {
namespace {

using movable::Action;
using mover::Deviation;

idempotent::Command put(uint64_t sequence, const std::string& value) {
  return {.function = idempotent::Function::kPut,
          .client = 7,
          .sequence = sequence,
          .key = "k",
          .value = value,
          .expected = {}};
}

idempotent::Command control(Action action) {
  return movable::command_of(
      {.action = action, .move = 1, .ranges = movable::everything(), .limit = 10});
}

struct ModelledTable {
  std::optional<Deviation> apply(const idempotent::Command& command) {
    const idempotent::Outcome outcome = table.apply(command);
    return model.follow(command, outcome, table);
  }

  movable::Table table = movable::Table();
  mover::TableModel model = mover::TableModel(movable::everything());
};

TEST(TableModel, AgreesWithASourceThroughAllItsStages) {
  ModelledTable source;
  uint64_t sequence = 0;
  for (const Action action : {Action::kCapture, Action::kFence, Action::kCapture, Action::kRelease,
                              Action::kCancel, Action::kDrop}) {
    EXPECT_FALSE(source.apply(control(action)));
    EXPECT_FALSE(source.apply(put(++sequence, "v")));
  }
}

TEST(TableModel, NamesAWriteThatLeavesTheWrongValue) {
  ModelledTable source{.table = movable::Table(movable::everything(), {.overwrites = false})};
  EXPECT_FALSE(source.apply(put(1, "old")));
  const Deviation wrong = source.apply(put(2, "new")).value_or(Deviation());
  EXPECT_NE(wrong.actual.find("old"), std::string::npos);
  EXPECT_NE(wrong.expected.find("new"), std::string::npos);
}

TEST(TableModel, NamesACommandThatHasNoEffect) {
  ModelledTable source;
  EXPECT_FALSE(source.apply(control(Action::kCapture)));
  const Deviation wrong =
      source.model.follow(control(Action::kFence), {}, source.table).value_or(Deviation());
  EXPECT_EQ(wrong.step, "the command \"fence\" of move 1");
  EXPECT_NE(wrong.expected.find("fenced"), std::string::npos);
}

TEST(RoutingModel, NoticesAPositionWithAnotherOwner) {
  const ring::Ring ring({{.id = 1}, {.id = 2}}, 4);
  const mover::Record plan{.number = 1, .decision = mover::Plan{ring.with({.id = 3}).bytes()}};
  mover::Config config(ring);
  ASSERT_TRUE(config.apply(Codec::encode(plan)));
  EXPECT_FALSE(mover::RoutingModel(ring).follow(plan, config));
  EXPECT_TRUE(mover::RoutingModel(ring.without(2)).follow(plan, config));
}

TEST(Redirects, RequiresThatAFollowerNamesItsLeader) {
  const auto status_with_hint = [](uint32_t hint) {
    raft::Story story;
    story.says<raft::wire::RoleChanged>(NodeId{1}, [](auto& role) {
      role.set_role(static_cast<uint32_t>(raft::Role::kFollower));
      role.set_leader(2);
    });
    story.sends<wire::Read::Response>(NodeId{1}, NodeId{9},
                                      [hint](auto& response) { response.set_leader(hint); });
    return story.judge(std::make_unique<replicated::Redirects<wire::Read::Response>>()).status;
  };
  EXPECT_EQ(status_with_hint(2), CheckStatus::kPass);
  EXPECT_EQ(status_with_hint(0), CheckStatus::kViolation);
}

}  // namespace
}  // namespace seedbed::sharding
