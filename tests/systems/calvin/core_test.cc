#include <gtest/gtest.h>

#include "protocols/calvin/core/encoding.h"
#include "protocols/calvin/core/executor.h"
#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/core/sequencer.h"
#include "protocols/calvin/core/state_comparison.h"
#include "protocols/calvin/server/batch_log.h"
#include "protocols/calvin/server/retention.h"

namespace seedbed::calvin {
namespace {

Request request_of(uint32_t client, const std::string& key) {
  return {.name = {.client = client, .number = 1},
          .procedure = "p",
          .footprint = {.reads = {key}, .writes = {key}}};
}

TEST(PartitionOf, APinnedKeyLivesWhereItSays) {
  EXPECT_EQ(partition_of(pinned("last/c7", Partition{1}), 2), Partition{1});
  EXPECT_EQ(partition_of(pinned("last/c7", Partition{0}), 2), Partition{0});
  EXPECT_EQ(partition_of(pinned("last/c7", Partition{12}), 30), Partition{12});
  EXPECT_NE(partition_of("a1", 2), partition_of("a2", 2));
}

TEST(PartitionOf, RowsOfAWarehouseLiveTogether) {
  EXPECT_EQ(partition_of("w1.d1.c3", 2), partition_of("w1", 2));
  EXPECT_EQ(partition_of("w1.i4", 2), partition_of("w1", 2));
  EXPECT_NE(partition_of("w1.i4", 2), partition_of("w2.i4", 2));
}

TEST(Encoding, RejectsATruncatedRequest) {
  const Request request = request_of(7, "x");
  const std::string bytes = encode(request);
  EXPECT_EQ(decode_request(bytes), request);
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_request(bytes.substr(0, size)).has_value()) << size;
  }
}

TEST(Store, TheStateOfAnEpochHasNothingOfLaterOnes) {
  Store store;
  store.write(1, "x", "1");
  store.write(2, "x", "2");
  store.write(2, "y", "2");
  store.complete(1);
  EXPECT_EQ(store.state(1), (Data{{"x", "1"}}));
  EXPECT_EQ(store.hash(), hash_of(store.state(1)));
  EXPECT_EQ(store.read("x"), "2");
  store.complete(2);
  EXPECT_EQ(store.hash(), hash_of(Data{{"x", "2"}, {"y", "2"}}));
}

TEST(Store, ADeletedKeyLeavesNoTraceInTheDigest) {
  Store store(1, {{"x", "1"}});
  store.write(2, "x", std::nullopt);
  store.complete(2);
  EXPECT_EQ(store.hash(), 0u);
  EXPECT_EQ(store.state(2), Data());
}

TEST(StateComparison, DetectsADifferenceWhicheverServerIsAhead) {
  StateComparison leader_first;
  leader_first.told({.epoch = 7, .hash = 1});
  leader_first.holds({.epoch = 6, .hash = 2});
  EXPECT_FALSE(leader_first.differs());
  leader_first.holds({.epoch = 7, .hash = 2});
  EXPECT_TRUE(leader_first.differs());

  StateComparison leader_last;
  leader_last.holds({.epoch = 6, .hash = 1});
  leader_last.holds({.epoch = 7, .hash = 2});
  leader_last.told({.epoch = 6, .hash = 1});
  EXPECT_FALSE(leader_last.differs());
  leader_last.told({.epoch = 7, .hash = 1});
  EXPECT_TRUE(leader_last.differs());
}

// The server has installed a checkpoint, and then applies older entries of the log.
TEST(StateComparison, ComparesNothingThatAServerDoesNotKnow) {
  StateComparison comparison;
  comparison.holds({.epoch = 50, .hash = 5});
  for (Epoch epoch = 40; epoch <= 50; ++epoch) comparison.told({.epoch = epoch, .hash = 5});
  comparison.told({.epoch = 45, .hash = 9});
  comparison.holds({.epoch = 51, .hash = 6});
  EXPECT_FALSE(comparison.differs());
}

TEST(Sequencer, ARequestIsProposedOnceInATermAndAgainInTheNext) {
  const NodeTime now{};
  Sequencer sequencer({});
  sequencer.add(now, request_of(7, "x"));
  sequencer.add(now, request_of(7, "x"));
  EXPECT_EQ(sequencer.close(now).size(), 1u);
  EXPECT_TRUE(sequencer.close(now + 1s).empty());
  sequencer.begin_again();
  const Batch batch = sequencer.close(now + 1s);
  EXPECT_EQ(batch.size(), 1u);
  sequencer.in_order(3, batch);
  sequencer.begin_again();
  EXPECT_TRUE(sequencer.close(now + 1s).empty());
  EXPECT_TRUE(sequencer.knows(batch.front().name));
  sequencer.done_through(3);
  EXPECT_FALSE(sequencer.knows(batch.front().name));
}

TEST(Sequencer, ForwardsARequestAgainUntilItIsLoggedOrExpires) {
  const NodeTime now{};
  Sequencer sequencer({});
  sequencer.add(now, request_of(7, "x"));
  EXPECT_EQ(sequencer.to_hand_in(now).size(), 1u);
  EXPECT_TRUE(sequencer.to_hand_in(now + 50ms).empty());
  EXPECT_EQ(sequencer.to_hand_in(now + 150ms).size(), 1u);
  EXPECT_TRUE(sequencer.to_hand_in(now + 5s).empty()) << "nobody waits for it any more";
}

// Any surviving majority of the other partition can resume from a checkpoint that is recent enough.
TEST(Retention, KeepsWhatAMajorityOfTheOthersHasNoCheckpointOf) {
  const std::vector<NodeId> servers = {NodeId{1}, NodeId{2}, NodeId{3},
                                       NodeId{4}, NodeId{5}, NodeId{6}};
  Retention retention(Layout(servers, 3), Partition{0}, 600);
  EXPECT_EQ(retention.dispensable(1300), 0u);
  retention.has_checkpoint(NodeId{4}, 700);
  EXPECT_EQ(retention.dispensable(1300), 0u);
  retention.has_checkpoint(NodeId{5}, 650);
  EXPECT_EQ(retention.dispensable(1300), 650u);
  retention.has_checkpoint(NodeId{6}, 900);
  EXPECT_EQ(retention.dispensable(1300), 700u);
  EXPECT_EQ(retention.dispensable(1000), 400u);
}

TEST(BatchLog, HasEveryEpochOnceAndSurvivesEncoding) {
  const Batch requests = {request_of(7, "x@1"), request_of(8, "x@0"), request_of(9, "y@1")};
  LoggedBatch decoded;
  const auto batch =
      EncodedBatch::of(encode(LoggedBatch{.epoch = 1, .requests = requests}), 2, &decoded);
  ASSERT_TRUE(batch.has_value());
  EXPECT_EQ(decoded.requests, requests);
  BatchLog log(2);
  EXPECT_FALSE(log.append(2, {}));
  EXPECT_TRUE(log.append(1, *batch));
  EXPECT_TRUE(log.append(2, {}));
  BatchLog found(2);
  EXPECT_FALSE(found.restore("nothing"));
  EXPECT_TRUE(found.restore(log.encode()));
  EXPECT_EQ(found.last(), 2u);
  std::vector<uint32_t> indexes;
  found.at(1).for_each(Partition{1}, [&](uint32_t index, std::string_view bytes) {
    indexes.push_back(index);
    EXPECT_EQ(bytes, encode(requests[index]));
  });
  EXPECT_EQ(indexes, (std::vector<uint32_t>{0, 2}));
  EXPECT_EQ(found.at(1).own_part(decoded, Partition{0}).transactions.size(), 1u);
  EXPECT_EQ(found.at(2).digest(), 0u);
}

TEST(Scheduler, DetectsThatASpeculativeBatchWasNotCommitted) {
  const auto batch = [](uint64_t digest) {
    return EpochPart{.epoch = 1, .transactions = {}, .digest = digest};
  };
  Scheduler scheduler(2, Rules());
  scheduler.add(Partition{0}, batch(7), false);
  scheduler.add(Partition{1}, batch(0));
  EXPECT_TRUE(scheduler.next().has_value());
  EXPECT_EQ(scheduler.settled(), 0u);
  EXPECT_EQ(scheduler.first_missing(Partition{0}), 1u);
  Scheduler lucky = scheduler;
  lucky.add(Partition{0}, batch(7));
  EXPECT_EQ(lucky.settled(), 1u);
  EXPECT_FALSE(lucky.is_void());
  scheduler.add(Partition{0}, batch(8));
  EXPECT_TRUE(scheduler.is_void());
}

// The state after an epoch and the retained remote reads are all that a server needs to resume.
TEST(Executor, ResumesFromACheckpointWithTheSameState) {
  const EpochPart first{.epoch = 1,
                        .transactions = {{.id = {.epoch = 1}, .request = request_of(7, "x@0")}}};
  const EpochPart second{.epoch = 2,
                         .transactions = {{.id = {.epoch = 2}, .request = request_of(8, "x@0")}}};
  Executor executor({});
  executor.settle(1);
  executor.enter(first);
  EXPECT_EQ(executor.take_effects().ready.size(), 1u);
  executor.finish({.epoch = 1}, {{"x@0", "1"}});
  EXPECT_EQ(executor.take_effects().epochs.size(), 1u);
  executor.enter(second);
  (void)executor.take_effects();
  const auto checkpoint = decode_checkpoint(encode(executor.checkpoint()));
  ASSERT_TRUE(checkpoint.has_value());
  Executor again({}, *checkpoint);
  again.settle(1);
  again.enter(second);
  (void)again.take_effects();
  EXPECT_EQ(again.at({.epoch = 2}).reads, (Values{{"x@0", "1"}}));
  EXPECT_EQ(again.fingerprint(), executor.fingerprint());
}

}  // namespace
}  // namespace seedbed::calvin
