// The check Retains, with events that a test makes.
#include <gtest/gtest.h>

#include <memory>
#include <string_view>

#include "protocols/calvin/calvin.pb.h"
#include "protocols/calvin/checks/exchange.h"
#include "protocols/calvin/checks/invariants.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::calvin {
namespace {

// Two partitions: the servers 1 to 3, and 4 to 6. Ten epochs are kept in any case.
class RetainsTest : public ::testing::Test {
 protected:
  void checkpoint(uint32_t server, Epoch epoch, bool written,
                  std::string_view file = "raft/checkpoint") {
    wire::Checkpointed taken;
    taken.set_epoch(epoch);
    checker->on_event(message_event(EventKind::kProbe, NodeId{server}, taken));
    if (written) {
      // The order has seen this index, so only the check looks at the event.
      order->follow({.index = EventIndex{2}, .kind = EventKind::kProbe});
      checker->on_event({.index = EventIndex{1},
                         .kind = EventKind::kDurable,
                         .node = NodeId{server},
                         .peer = NodeId{static_cast<uint32_t>(DurableChange::kLink)},
                         .name = file});
    }
    wire::HasCheckpoint announced;
    announced.set_epoch(epoch);
    checker->on_event(message_event(EventKind::kSend, NodeId{server}, announced, NodeId{1}));
  }

  bool may_drop(Epoch dropped, Epoch completed) {
    wire::Retained retained;
    retained.set_dropped(dropped);
    retained.set_completed(completed);
    checker->on_event(message_event(EventKind::kProbe, NodeId{1}, retained));
    return !checker->violated();
  }

  const OrderPtr order = std::make_shared<Order>(
      Layout({NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}, NodeId{6}}, 3));
  const std::unique_ptr<Checker> checker = make_retains(order, 10);
};

TEST_F(RetainsTest, BatchesStayUntilAMajorityOfTheOtherPartitionHasACheckpoint) {
  checkpoint(4, 70, true);
  checkpoint(5, 50, true);
  EXPECT_TRUE(may_drop(50, 100));
  EXPECT_FALSE(may_drop(51, 100));
}

TEST_F(RetainsTest, TheLastEpochsStayInAnyCase) {
  checkpoint(4, 100, true);
  checkpoint(5, 100, true);
  EXPECT_TRUE(may_drop(90, 100));
  EXPECT_FALSE(may_drop(91, 100));
}

TEST_F(RetainsTest, ACheckpointIsAnnouncedOnlyAfterItWasWritten) {
  checkpoint(4, 20, true);
  EXPECT_FALSE(checker->violated());
  checkpoint(4, 40, false);
  EXPECT_TRUE(checker->violated());
}

TEST_F(RetainsTest, AServerNeverResumesBeforeACheckpointThatItAnnounced) {
  checkpoint(4, 20, true);
  wire::Began began;
  for (const Epoch epoch : {20U, 19U}) {
    began.set_epoch(epoch);
    checker->on_event(message_event(EventKind::kProbe, NodeId{4}, began));
    EXPECT_EQ(checker->violated(), epoch < 20);
  }
}

TEST_F(RetainsTest, ANewLogSegmentIsNoWrittenCheckpoint) {
  checkpoint(4, 20, true, "raft/wal.2");
  EXPECT_TRUE(checker->violated());
}

TEST_F(RetainsTest, AnOlderFetchedCheckpointIsAllowedOnlyUntilTheOwnOneIsLoaded) {
  checkpoint(4, 20, true);
  const auto reach = [&](std::string_view probe) {
    checker->on_event(
        {.index = EventIndex{9}, .kind = EventKind::kReached, .node = NodeId{4}, .name = probe});
  };
  wire::Began began;
  began.set_epoch(10);
  TraceEvent installs = message_event(EventKind::kProbe, NodeId{4}, began);
  installs.cause = EventIndex{9};
  checker->on_event({.kind = EventKind::kStart, .node = NodeId{4}});
  reach("calvin.caught_up_by_checkpoint");
  checker->on_event(installs);
  EXPECT_FALSE(checker->violated());
  reach("calvin.recovered_from_checkpoint");
  checker->on_event(installs);
  EXPECT_TRUE(checker->violated());
}

TEST_F(RetainsTest, AServerThatLostItsCheckpointIsSeenToExecuteOldEpochs) {
  checkpoint(4, 20, true);
  wire::Entered entered;
  for (const Epoch epoch : {21U, 20U}) {
    entered.set_epoch(epoch);
    checker->on_event(message_event(EventKind::kProbe, NodeId{4}, entered));
    EXPECT_EQ(checker->violated(), epoch == 20);
  }
}

TEST_F(RetainsTest, SharesReportsARequestForARetainedBatchThatGetsNoReply) {
  for (const bool replies : {true, false}) {
    const auto shares = make_shares(order, 10);
    wire::Batches batches;
    batches.set_first(1);
    batches.add_batches();
    const TraceEvent sends = message_event(EventKind::kSend, NodeId{1}, batches, NodeId{4});
    shares->on_event(sends);
    wire::Ask ask;
    ask.set_first(1);
    TraceEvent asked = message_event(EventKind::kReceive, NodeId{1}, ask, NodeId{4});
    asked.name = wire::Ask::descriptor()->full_name();
    shares->on_event(asked);
    if (replies) shares->on_event(sends);
    asked.time += 1ms;
    shares->on_event(asked);
    EXPECT_EQ(shares->violated(), !replies);
  }
}

}  // namespace
}  // namespace seedbed::calvin
