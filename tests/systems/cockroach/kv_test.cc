// The pure parts of cockroach: the clock, the timestamp cache, and the evaluation of requests.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "protocols/cockroach/kv/evaluate.h"
#include "protocols/cockroach/kv/hlc.h"
#include "protocols/cockroach/kv/latches.h"
#include "protocols/cockroach/kv/lock_wait_queues.h"
#include "protocols/cockroach/kv/txn_wait_queue.h"

namespace seedbed::cockroach {
namespace {

Timestamp at(int64_t ms) { return Timestamp::at(WallTime(std::chrono::milliseconds(ms))); }
TxnId id(uint64_t sequence) {
  return {.gateway = NodeId{1}, .incarnation = 1, .sequence = sequence};
}

// A transaction that began at `ms`, with a maximum offset of 10 ms.
Header txn(uint64_t sequence, int64_t ms) {
  return {.txn = {.id = id(sequence),
                  .anchor = "a",
                  .min_timestamp = at(ms),
                  .write_timestamp = at(ms)},
          .read_timestamp = at(ms),
          .global_uncertainty_limit = at(ms + 10)};
}

TEST(HybridLogicalClock, RisesWhileThePhysicalClockStandsOrGoesBack) {
  Timestamp physical = at(100);
  HybridLogicalClock clock([&] { return physical; }, 10ms);
  EXPECT_EQ(clock.now(), at(100));
  physical = at(95);
  EXPECT_EQ(clock.now(), at(100).next());
  physical = at(101);
  EXPECT_EQ(clock.now(), at(101));
}

TEST(HybridLogicalClock, FollowsARemoteClockUpToTheMaximumOffset) {
  HybridLogicalClock clock([] { return at(100); }, 10ms);
  EXPECT_FALSE(clock.update_and_check_max_offset(at(111)));
  EXPECT_EQ(clock.now(), at(100));
  EXPECT_TRUE(clock.update_and_check_max_offset(at(110).next()));
  EXPECT_EQ(clock.now(), at(110).next().next());
}

TEST(TimestampCache, LetsOnlyTheSoleReaderWriteAtTheTimestampOfARead) {
  TimestampCache cache;
  cache.add("k", at(5), id(1));
  EXPECT_EQ(cache.lowest_write("k", id(1)), at(5));
  EXPECT_EQ(cache.lowest_write("k", id(2)), at(5).next());
  cache.add("k", at(5), id(2));
  EXPECT_EQ(cache.lowest_write("k", id(1)), at(5).next());
}

TEST(TimestampCache, TheLowWaterMarkCoversWhatIsEvicted) {
  TimestampCache cache;
  cache.add("old", at(5), id(1));
  cache.add("new", at(9), id(1));
  cache.raise_low_water(at(7));
  EXPECT_EQ(cache.size(), 1U);
  EXPECT_EQ(cache.lowest_write("old", id(1)), at(7).next());
  EXPECT_EQ(cache.lowest_write("new", id(2)), at(9).next());
}

TEST(TxnWaitQueue, ReportsIndirectWaitersUntilTheyExpire) {
  TxnWaitQueue queue;
  queue.enqueue(id(2), {"a", txn(1, 0).txn, PushType::kAbort, {}, {id(3)}}, NodeTime());
  EXPECT_EQ(queue.dependents_of(id(1), NodeTime()), (std::vector<TxnId>{id(2), id(3)}));
  EXPECT_TRUE(queue.dependents_of(id(2), NodeTime()).empty());
  EXPECT_TRUE(queue.dependents_of(id(1), NodeTime(2 * TxnWaitQueue::kLifetime)).empty());
}

TEST(LockWaitQueues, ABatchWaitsOnlyForEarlierOnesInTheQueueOfItsKey) {
  LockWaitQueues queues;
  const LockWaitQueues::Ticket early{at(1), 2};
  const LockWaitQueues::Ticket late{at(2), 1};
  queues.wait(late, "a");
  queues.wait(early, "a");
  EXPECT_TRUE(queues.has_earlier(late, "a"));
  EXPECT_FALSE(queues.has_earlier(early, "a"));
  queues.wait(early, "b");
  EXPECT_FALSE(queues.has_earlier(late, "a"));
  queues.leave(early);
  EXPECT_FALSE(queues.has_earlier(late, "b"));
}

TEST(Latches, BlockOnlyBatchesThatOverlapACommandInFlight) {
  Latches latches;
  const Latches::Spans spans = latches.acquire({PutIntent{.key = "a", .intent = {}}});
  EXPECT_TRUE(latches.blocks({txn(1, 0), {Get{"a"}}}));
  EXPECT_FALSE(latches.blocks({txn(1, 0), {Get{"b"}, HeartbeatTxn{"a"}}}));
  latches.release(spans);
  EXPECT_FALSE(latches.blocks({txn(1, 0), {Get{"a"}}}));
}

// A leaseholder of the keys below "x" that applies every command at once.
class Leaseholder : public ::testing::Test {
 protected:
  Evaluation send(const Header& header, std::vector<Request> requests) {
    Evaluation result = evaluate({header, std::move(requests)},
                                 {.state = state,
                                  .cache = cache,
                                  .now = now,
                                  .closed_timestamp = state.closed_timestamp(),
                                  .uncertainty = {header.global_uncertainty_limit, observed},
                                  .txn_liveness_threshold = 300ms});
    if (result.conflict) return result;
    for (const CachedRead& read : result.reads) cache.add(read.key, read.timestamp, read.owner);
    for (const mvcc::KeySpan& span : result.read_spans) {
      cache.add_span(span, header.read_timestamp, header.txn.id);
    }
    for (const Effect& effect : result.effects) state.apply_effect(effect, {});
    return result;
  }

  void commit(const Header& header, const std::string& key, const std::string& value) {
    ASSERT_TRUE(send(header, {Put{key, 1, value}, EndTxn{"a", true, {key}, {{key, 1}}}})
                    .response.is_finalized());
  }
  // Leaves the write of "z" in flight on another range.
  void stage(const Header& header) {
    send(header, {Put{"a", 1, "v"}, EndTxn{"a", true, {"a", "z"}, {{"a", 1}, {"z", 2}}}});
    ASSERT_EQ(state.record(header.txn.id)->status, TxnStatus::kStaging);
  }
  Evaluation push(const Header& pusher, const Header& pushee, std::vector<TxnId> dependents = {}) {
    return send(pusher, {PushTxn{"a", pushee.txn, PushType::kAbort, now, std::move(dependents)}});
  }

  RangeState state{{.id = 1, .start = "", .end = "x"}};
  TimestampCache cache;
  Timestamp now = at(200);
  Timestamp observed = at(200);
};

TEST_F(Leaseholder, CommitsLocalWritesInOnePhase) {
  commit(txn(1, 100), "a", "v");
  EXPECT_TRUE(state.intents().empty());
  EXPECT_EQ(send(txn(2, 100), {Get{"a"}}).response.values.at("a"), "v");
}

TEST_F(Leaseholder, AValueIsUncertainWithinTheMaximumOffsetOnly) {
  commit(txn(1, 100), "a", "v");
  const BatchResponse uncertain = send(txn(2, 90), {Get{"a"}}).response;
  EXPECT_EQ(uncertain.error, KvError::kReadWithinUncertaintyInterval);
  EXPECT_GE(uncertain.write_timestamp, at(100));
  EXPECT_EQ(send(txn(3, 89), {Get{"a"}}).response.values.at("a"), std::nullopt);
}

TEST_F(Leaseholder, AnObservedTimestampHidesLaterWritesButNotAMovedIntent) {
  now = at(95);
  send(txn(1, 95), {Put{"a", 1, "moved"}});
  send({}, {ResolveIntent{"a", id(1), TxnStatus::kCommitted, at(105)}});
  now = at(105);
  commit(txn(2, 105), "b", "later");
  observed = at(100);
  EXPECT_TRUE(send(txn(3, 100), {Get{"b"}}).response.ok());
  EXPECT_EQ(send(txn(3, 100), {Get{"a"}}).response.error, KvError::kReadWithinUncertaintyInterval);
}

TEST_F(Leaseholder, PushesAWriteAboveReadsVersionsAndTheClosedTimestamp) {
  send(txn(1, 120), {Get{"a"}});
  commit(txn(2, 130), "b", "v");
  state.close(at(110));
  EXPECT_EQ(send(txn(3, 100), {Put{"a", 1, "v"}}).response.write_timestamp, at(120).next());
  EXPECT_EQ(send(txn(4, 100), {Put{"b", 1, "v"}}).response.write_timestamp, at(130).next());
  EXPECT_EQ(send(txn(5, 100), {Put{"c", 1, "v"}}).response.write_timestamp, at(110).next());
}

TEST_F(Leaseholder, DoesNotCommitAboveTheReadTimestamp) {
  send(txn(1, 120), {Get{"a"}});
  const Evaluation result =
      send(txn(2, 100), {Put{"a", 1, "v"}, EndTxn{"a", true, {"a"}, {{"a", 1}}}});
  EXPECT_EQ(result.response.write_timestamp, at(120).next());
  EXPECT_EQ(state.record(id(2)), nullptr);
}

TEST_F(Leaseholder, ARefreshFailsOnANewVersionAndWaitsForAnIntent) {
  commit(txn(1, 110), "a", "v");
  send(txn(2, 110), {Put{"b", 1, "v"}});
  EXPECT_EQ(send(txn(3, 120), {Refresh{"a", at(100)}}).response.error, KvError::kRefreshFailed);
  EXPECT_TRUE(send(txn(3, 120), {Refresh{"a", at(110)}}).response.ok());
  EXPECT_TRUE(send(txn(3, 120), {Refresh{"b", at(100)}}).conflict.has_value());
}

TEST_F(Leaseholder, AReplayedWriteChangesNothingBeforeOrAfterTheCommit) {
  const Header writer = txn(1, 100);
  send(writer, {Put{"a", 2, "second"}});
  EXPECT_TRUE(send(writer, {Put{"a", 1, "first"}}).effects.empty());
  send(writer, {EndTxn{"a", true, {"a"}, {}}});
  send(writer, {Put{"a", 1, "first"}});
  send({}, {ResolveIntent{"a", id(1), TxnStatus::kCommitted, at(100)}});
  EXPECT_TRUE(state.intents().empty());
  EXPECT_EQ(state.store().value_at("a", Timestamp::max()), "second");
}

TEST_F(Leaseholder, QueryIntentPreventsAMissingWriteEvenIfAnEarlierOneIsThere) {
  send(txn(1, 100), {Get{"a"}, Put{"a", 1, "v"}});
  EXPECT_EQ(send(txn(1, 100), {QueryIntent{"a", 2}}).response.error, KvError::kIntentMissing);
  EXPECT_GT(send(txn(1, 100), {Put{"a", 2, "w"}}).response.write_timestamp, at(100));
}

TEST_F(Leaseholder, APushWaitsUntilTheHeartbeatsStop) {
  now = at(390);
  send(txn(1, 100), {HeartbeatTxn{"a"}});
  now = at(690);
  EXPECT_EQ(push(txn(2, 600), txn(1, 100)).push, PushResult::kMustWait);
  now = at(691);
  EXPECT_EQ(push(txn(2, 600), txn(1, 100)).push, PushResult::kExpired);
  EXPECT_EQ(send(txn(1, 100), {EndTxn{"a", true, {"a"}, {}}}).response.record.value().status,
            TxnStatus::kAborted);
}

TEST_F(Leaseholder, TheOlderTransactionWinsADeadlock) {
  EXPECT_EQ(push(txn(2, 110), txn(1, 100), {id(1)}).push, PushResult::kMustWait);
  EXPECT_EQ(push(txn(1, 100), txn(2, 110), {id(2)}).push, PushResult::kDeadlock);
  EXPECT_EQ(state.record(id(2))->status, TxnStatus::kAborted);
}

TEST_F(Leaseholder, AHighPriorityReaderMovesTheCommitTimestamp) {
  Header reader = txn(2, 150);
  reader.txn.set_high_priority();
  send(reader, {PushTxn{"a", txn(1, 100).txn, PushType::kTimestamp, at(200), {}}});
  const BatchResponse end = send(txn(1, 100), {EndTxn{"a", true, {"a"}, {}}}).response;
  EXPECT_FALSE(end.is_finalized());
  EXPECT_EQ(end.write_timestamp, at(200));
}

TEST_F(Leaseholder, OnlyStatusRecoveryAbortsAStagingTransaction) {
  stage(txn(1, 100));
  now = at(1000);
  EXPECT_TRUE(push(txn(2, 900), txn(1, 100)).indeterminate_commit.has_value());
  EXPECT_TRUE(send(txn(1, 100), {EndTxn{"a", false, {"a"}, {}}}).indeterminate_commit.has_value());
  send(txn(1, 100), {RecoverTxn{"a", true}});
  EXPECT_EQ(send(txn(1, 100), {RecoverTxn{"a", false}}).response.record.value().status,
            TxnStatus::kCommitted);
  EXPECT_EQ(state.store().value_at("a", at(100)), "v");
}

TEST_F(Leaseholder, ACollectedRecordIsNeitherCreatedAgainNorReportedAsAborted) {
  commit(txn(1, 100), "a", "v");
  state.apply_effect(CollectGarbage{at(150), {id(1)}}, {});
  EXPECT_EQ(send(txn(1, 100), {HeartbeatTxn{"a"}}).response.error, KvError::kBelowGcThreshold);
  EXPECT_EQ(send(txn(1, 100), {EndTxn{"a", false, {"a"}, {}}}).response.error,
            KvError::kBelowGcThreshold);
  EXPECT_EQ(send(txn(2, 140), {Get{"a"}}).response.error, KvError::kBelowGcThreshold);
  EXPECT_TRUE(state.records().empty());
}

TEST_F(Leaseholder, ASplitHandsOverDataRecordsAndTheHighestRead) {
  stage(txn(1, 100));
  commit(txn(2, 110), "b", "v");
  state.apply_effect(Split{.key = "a", .child = 2, .highest_read = at(180)}, {});
  const Child child = state.child().value();
  RangeState right(child.range);
  ASSERT_TRUE(right.restore(child.state));
  EXPECT_EQ(state.range().end, "a");
  EXPECT_TRUE(state.intents().empty() && state.records().empty());
  EXPECT_NE(right.intent_of(id(1), "a"), nullptr);
  EXPECT_NE(right.record(id(1)), nullptr);
  EXPECT_EQ(right.store().value_at("b", at(110)), "v");
  EXPECT_GT(child.lease.expiration, at(180));
  EXPECT_FALSE(right.restore(child.state + "x"));
}

TEST_F(Leaseholder, AScanProtectsItsGapsButNotItsResumeSpan) {
  commit(txn(1, 50), "c", "v");
  commit(txn(2, 50), "e", "v");
  EXPECT_EQ(send(txn(3, 120), {Scan{"b", "f", 1}}).response.values.size(), 1U);
  EXPECT_EQ(send(txn(4, 100), {Put{"b", 1, "v"}}).response.write_timestamp, at(120).next());
  EXPECT_EQ(send(txn(5, 100), {Put{"c", 1, "v"}}).response.write_timestamp, at(120).next());
  EXPECT_EQ(send(txn(6, 100), {Put{"d", 1, "v"}}).response.write_timestamp, at(100));
}

TEST_F(Leaseholder, ARangeRefreshFailsOnAPhantomAndWaitsForAnInsert) {
  commit(txn(1, 110), "c", "v");
  send(txn(2, 110), {Put{"e", 1, "v"}});
  EXPECT_TRUE(send(txn(3, 120), {RefreshRange{"a", "c", at(100)}}).response.ok());
  EXPECT_EQ(send(txn(3, 120), {RefreshRange{"a", "d", at(100)}}).response.error,
            KvError::kRefreshFailed);
  EXPECT_TRUE(send(txn(3, 120), {RefreshRange{"d", "f", at(100)}}).conflict.has_value());
}

TEST_F(Leaseholder, OnlyTheWritesOfTheLastEpochCommit) {
  Header writer = txn(1, 100);
  send(writer, {Put{"a", 1, "old"}, Put{"b", 2, "old"}});
  writer.txn.set_epoch(1);
  send(writer, {Put{"a", 3, "new"}, EndTxn{"a", true, {"a", "b"}, {{"a", 3}}}});
  EXPECT_EQ(state.store().value_at("a", at(100)), "new");
  EXPECT_EQ(state.store().value_at("b", at(100)), std::nullopt);
  EXPECT_TRUE(state.intents().empty());
}

TEST_F(Leaseholder, ARecordIgnoresTheCommitAndTheRecoveryOfAnEarlierEpoch) {
  stage(txn(1, 100));
  Header restarted = txn(1, 110);
  restarted.txn.set_epoch(1);
  send(restarted, {HeartbeatTxn{"a"}});
  send(txn(1, 100), {EndTxn{"a", true, {"a"}, {}}});
  EXPECT_EQ(state.record(id(1))->status, TxnStatus::kPending);
  stage(restarted);
  send(txn(1, 100), {RecoverTxn{"a", false}});
  EXPECT_EQ(state.record(id(1))->status, TxnStatus::kStaging);
}

}  // namespace
}  // namespace seedbed::cockroach
