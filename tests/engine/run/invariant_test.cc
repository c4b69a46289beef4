// Invariants over published variables, on written events.
#include "sim/run/invariant.h"

#include <gtest/gtest.h>

#include "sim/check/payload.h"
#include "sim/world/state_report.pb.h"

namespace seedbed {
namespace {

class PublishedState : public ::testing::Test {
 protected:
  template <class Holds>
  void require(Holds holds) {
    checker_ = invariant("Rule", "a rule", holds).make({.clients = {NodeId{3}}});
  }
  void publish(Duration time, uint32_t node, const std::string& name, const PublishedValue& value) {
    world::Published variable;
    variable.set_name(name);
    for (const int64_t number : value.numbers) variable.add_number(number);
    for (const std::string& text : value.texts) variable.add_text(text);
    variable.set_form(static_cast<uint32_t>(value.form));
    checker_->on_event({.index = EventIndex{++index_},
                        .time = kStart + time,
                        .kind = EventKind::kProbe,
                        .node = NodeId{node},
                        .value = hash_of_type<world::Published>(),
                        .payload = &variable});
  }
  void crash(uint32_t node) {
    checker_->on_event(
        {.index = EventIndex{++index_}, .kind = EventKind::kCrash, .node = NodeId{node}});
  }
  CheckResult result() {
    checker_->finish();
    return checker_->result();
  }

  std::unique_ptr<Checker> checker_;
  uint64_t index_ = 0;
};

bool one_inside(const PublishedNodes& nodes) { return nodes.count("inside", true) <= 1; }

bool one_leader_per_term(const PublishedNode& a, const PublishedNode& b) {
  return !(a.is("leads", true) && b.is("leads", true) && a.number("term") == b.number("term"));
}

TEST_F(PublishedState, FailsWithTheNodesAndTheirValues) {
  require(one_inside);
  publish(1s, 1, "inside", true);
  publish(2s, 3, "unread", 7);
  publish(2s, 3, "inside", true);
  EXPECT_EQ(result().message, "n1 has inside = true; c3 has inside = true");
}

TEST_F(PublishedState, ForgetsWhatACrashedNodeHasPublished) {
  require(one_inside);
  publish(1s, 1, "inside", true);
  crash(1);
  publish(2s, 2, "inside", true);
  EXPECT_EQ(result().status, CheckStatus::kPass);
}

TEST_F(PublishedState, SeesAValueThatLastsNoTime) {
  require(one_inside);
  publish(1s, 1, "inside", true);
  publish(2s, 2, "inside", true);
  publish(2s, 2, "inside", false);
  EXPECT_EQ(result().status, CheckStatus::kViolation);
}

TEST_F(PublishedState, ChangesTheVariablesOfOneStepTogether) {
  require(one_leader_per_term);
  publish(1s, 1, "term", 1);
  publish(1s, 1, "leads", true);
  publish(2s, 2, "term", 1);
  publish(3s, 2, "leads", true);
  publish(3s, 2, "term", 2);
  EXPECT_EQ(result().status, CheckStatus::kPass);
}

TEST_F(PublishedState, NamesOnlyThePairThatBreaksIt) {
  require([](const PublishedNode& a, const PublishedNode& b) {
    const std::vector<std::string>& log = a.texts("log");
    return log.size() > b.texts("log").size() ||
           std::equal(log.begin(), log.end(), b.texts("log").begin());
  });
  publish(1s, 1, "log", std::vector<std::string>{"a"});
  publish(2s, 2, "log", std::vector<std::string>{"a", "b"});
  publish(3s, 3, "log", std::vector<std::string>{"a", "c"});
  EXPECT_EQ(result().message, R"(n2 has log = ["a", "b"]; c3 has log = ["a", "c"])");
}

TEST_F(PublishedState, AnEmptyOptionalIsNoValue) {
  require([](const PublishedNodes& nodes) { return !nodes.begin()->has("leader"); });
  publish(1s, 1, "leader", std::optional<NodeId>());
  publish(2s, 1, "leader", std::optional(NodeId{2}));
  EXPECT_EQ(result().message, "n1 has leader = [2]");
}

TEST_F(PublishedState, IsInconclusiveIfItReadsWhatNobodyPublishes) {
  require(one_inside);
  publish(1s, 1, "insdie", true);
  EXPECT_EQ(result().message, "no node has published `inside`");
  EXPECT_EQ(checker_->result().status, CheckStatus::kInconclusive);
}

TEST_F(PublishedState, IsInconclusiveIfItTakesATextForANumber) {
  require(one_inside);
  publish(1s, 1, "inside", "yes");
  EXPECT_EQ(result().status, CheckStatus::kInconclusive);
  EXPECT_EQ(checker_->result().message, "it reads `inside` as a number, but that is a text");
}

}  // namespace
}  // namespace seedbed
