// The pure parts of the event log.
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <vector>

#include "protocols/event_log/client.h"
#include "protocols/event_log/core/cluster.h"
#include "protocols/event_log/core/leader.h"

namespace seedbed::event_log {
namespace {

using Nodes = std::vector<uint32_t>;

Config three_brokers() {
  return {.servers = {NodeId{1}, NodeId{2}, NodeId{3}},
          .partitions = 2,
          .replicas = 3,
          .min_insync = 2,
          .replica_lag = 400ms,
          .rules = Rules()};
}

Log log_with_epochs(std::initializer_list<Epoch> epochs) {
  Log log;
  for (const Epoch epoch : epochs) log.records.push_back({.offset = log.end(), .epoch = epoch});
  return log;
}

Nodes isr_of(const wire::PartitionState& state) { return {state.isr().begin(), state.isr().end()}; }

TEST(Log, AnEpochEndsWhereTheNextBegins) {
  const Log log = log_with_epochs({1, 1, 3, 3, 4});
  EXPECT_EQ(log.end_of(1).end, 2U);
  EXPECT_EQ(log.end_of(2).epoch, 1U);
  EXPECT_EQ(log.end_of(2).end, 2U);
  EXPECT_EQ(log.end_of(4).end, 5U);
  EXPECT_EQ(log.end_of(0).end, 0U);
}

// KIP-279: the follower's log is the shorter one, and still has a record that must go.
TEST(Log, AFollowerWithAnEpochThatTheLeaderNeverSawDiverges) {
  const Log leader = log_with_epochs({1, 1, 1, 3});
  EXPECT_TRUE(Rules().diverges({.epoch = 2, .end = 2}, leader.end_of(2)));
  EXPECT_FALSE(Rules().diverges({.epoch = 1, .end = 2}, leader.end_of(1)));
  EXPECT_TRUE(Rules().diverges({.epoch = 1, .end = 4}, leader.end_of(1)));
}

TEST(Log, CompactionKeepsEventsLatestValuesAndTheEndsOfEpochsAndProducers) {
  using enum Record::Kind;
  Log log;
  const auto add = [&](Record::Kind kind, uint32_t producer, Epoch epoch) {
    log.records.push_back({.offset = log.end(),
                           .epoch = epoch,
                           .stamp = {.producer = NodeId{producer}, .sequence = log.end()},
                           .kind = kind,
                           .key = "k"});
  };
  add(kPut, 7, 1);        // 0 begins an epoch
  add(kPut, 7, 1);        // 1
  add(kPut, 8, 1);        // 2 is the last of its producer
  add(kEvent, 7, 1);      // 3
  add(kPut, 7, 2);        // 4 begins an epoch
  add(kBarrier, 7, 2);    // 5
  add(kTombstone, 7, 2);  // 6 is replaced only by 8
  add(kEvent, 7, 2);      // 7
  add(kPut, 7, 2);        // 8
  EXPECT_EQ(log.obsolete(8, Rules()), (std::vector<Offset>{1, 5}));
  EXPECT_EQ(log.obsolete(9, Rules()), (std::vector<Offset>{1, 5, 6}));
}

TEST(Log, RetentionKeepsStateAndWhatARetryNeeds) {
  Log log = log_with_epochs({1, 1, 1, 2, 2, 2, 2, 2});
  log.records[2].kind = Record::Kind::kPut;
  EXPECT_EQ(log.expired(7, 1), (std::vector<Offset>{1, 4, 5}));
  EXPECT_EQ(log.expired(7, 3), (std::vector<Offset>{1}));
}

TEST(Leader, IgnoresWhatAFollowerConfirmedBeforeItsRestart) {
  const Config config = three_brokers();
  wire::PartitionState state = initial_topology(config).partitions(0);
  state.mutable_isr()->Truncate(1);
  Leader leader(config, state, log_with_epochs({1, 1}), NodeTime());
  leader.on_fetch(NodeId{2}, 2, NodeTime(), 1);
  leader.on_fetch(NodeId{2}, 0, NodeTime(), 2);
  leader.on_fetch(NodeId{2}, 2, NodeTime(), 1);
  EXPECT_EQ(leader.propose(2, {}, NodeTime()), nullptr);
}

TEST(Leader, WaitsForASlowFollowerUntilTheControllerHasRemovedIt) {
  const Config config = three_brokers();
  Leader leader(config, initial_topology(config).partitions(0), log_with_epochs({1, 1}),
                NodeTime());
  const NodeTime later = NodeTime() + 500ms;
  leader.on_fetch(NodeId{2}, 2, later);
  const wire::PartitionState* proposed = leader.propose(0, {}, later);
  ASSERT_NE(proposed, nullptr);
  EXPECT_EQ(isr_of(*proposed), (Nodes{1, 2}));
  EXPECT_EQ(leader.replicated(), 0U);
  leader.on_change(wire::PartitionState(*proposed));
  EXPECT_EQ(leader.replicated(), 2U);
}

TEST(Leader, AddsAFollowerOnlyAtTheStartOfItsEpochAndWaitsForItAtOnce) {
  const Config config = three_brokers();
  wire::PartitionState state = initial_topology(config).partitions(0);
  state.mutable_isr()->Truncate(1);
  Leader leader(config, state, log_with_epochs({1, 1}), NodeTime());
  leader.on_fetch(NodeId{2}, 1, NodeTime());
  EXPECT_EQ(leader.propose(0, {}, NodeTime()), nullptr);
  leader.on_fetch(NodeId{2}, 2, NodeTime());
  EXPECT_EQ(leader.propose(0, {NodeId{2}}, NodeTime()), nullptr) << "the broker is fenced";
  ASSERT_NE(leader.propose(0, {}, NodeTime()), nullptr);
  leader.on_append({.offset = 2, .epoch = 1});
  leader.on_flush(3);
  EXPECT_EQ(leader.replicated(), 2U);
}

class ClusterTest : public ::testing::Test {
 protected:
  const wire::PartitionState& first() const { return cluster.topology().partitions(0); }
  void fence(uint32_t node) {
    wire::Command command;
    command.mutable_fence_broker()->set_node(node);
    cluster.apply(command);
  }
  void start(uint32_t node, uint32_t incarnation) {
    wire::Command command;
    command.mutable_register_broker()->set_node(node);
    command.mutable_register_broker()->set_incarnation(incarnation);
    cluster.apply(command);
  }
  void join(uint32_t node) {
    wire::Command command;
    command.mutable_join()->set_group("g");
    command.mutable_join()->mutable_session()->set_node(node);
    cluster.apply(command);
  }
  bool commit(uint32_t generation) {
    wire::Command command;
    command.mutable_commit()->set_group("g");
    command.mutable_commit()->set_generation(generation);
    command.mutable_commit()->add_offsets(5);
    return cluster.apply(command);
  }

  Config config = three_brokers();
  Cluster cluster{config};
};

TEST_F(ClusterTest, APartitionWaitsForTheLastMemberOfItsIsr) {
  for (const uint32_t node : {2, 3, 1}) fence(node);
  start(2, 1);
  EXPECT_EQ(first().leader(), 0U);
  start(1, 2);
  EXPECT_EQ(first().leader(), 1U);
  EXPECT_EQ(first().leader_epoch(), 2U);
}

TEST_F(ClusterTest, AnUncleanElectionTakesTheFirstReplicaThatReturns) {
  config.unclean_election = true;
  for (const uint32_t node : {2, 3, 1}) fence(node);
  start(2, 1);
  EXPECT_EQ(first().leader(), 2U);
  EXPECT_EQ(isr_of(first()), Nodes{2});
}

TEST_F(ClusterTest, ALateCopyOfARefusedProposalCannotAddAReplica) {
  fence(3);
  wire::Command command;
  *command.mutable_alter_partition() = first();
  command.mutable_alter_partition()->add_isr(3);
  cluster.apply(command);
  start(3, 1);
  EXPECT_FALSE(cluster.apply(command));
  EXPECT_EQ(isr_of(first()), (Nodes{1, 2}));
}

TEST_F(ClusterTest, ARebalanceDividesThePartitionsAndFencesEarlierCommits) {
  join(7);
  join(8);
  const wire::Group& group = *cluster.group("g");
  EXPECT_EQ(Nodes(group.owners().begin(), group.owners().end()), (Nodes{7, 8}));
  EXPECT_FALSE(commit(1));
  EXPECT_EQ(group.offsets(0), 0U);
  EXPECT_TRUE(commit(2));
  EXPECT_EQ(group.offsets(0), 5U);
}

TEST(SendAll, AnyValuesSurviveItsText) {
  const std::vector<std::string> values{"", "a b", "100%", ""};
  EXPECT_EQ(values_of(send_all("k", values)), values);
}

TEST(Batch, AnyKeyAndValueSurviveItsText) {
  using namespace std::string_literals;
  const Batch batch{.generation = 3,
                    .messages = {{0, 5, Message::Kind::kSent, "a b:=!", "100%"},
                                 {1, 7, Message::Kind::kPut, "", "p1@8 \0\xff "s},
                                 {1, 8, Message::Kind::kDeleted, "%20", ""}},
                    .resets = {{1, 7}}};
  EXPECT_EQ(batch_of(response_of(batch)), batch);
  EXPECT_TRUE(batch_of(Response::info("g1 p0@1 k:v")).messages.empty());
}

}  // namespace
}  // namespace seedbed::event_log
