// The pure parts of redis_cluster, against the rules of the specification.
#include <gtest/gtest.h>

#include <algorithm>
#include <bitset>
#include <string>
#include <vector>

#include "protocols/parts/storage/invariants_checkpoint.h"
#include "protocols/redis_cluster/core/cluster.h"
#include "protocols/redis_cluster/core/commands.h"
#include "protocols/redis_cluster/core/state.h"
#include "sim/core/hash.h"

namespace seedbed::redis_cluster {
namespace {

TEST(RedisSlots, HashOnlyTheFirstNonEmptyTag) {
  EXPECT_EQ(key_slot("123456789"), 0x31C3u);
  EXPECT_EQ(key_slot("foo"), 12182u);
  EXPECT_EQ(key_slot("{user1000}.following"), 3443u);
  EXPECT_EQ(key_slot("foo{}{bar}"), 8363u);
  EXPECT_EQ(key_slot("foo{{bar}}zap"), key_slot("{bar"));
  EXPECT_EQ(key_slot("foo{bar}{zap}"), 5061u);
  EXPECT_EQ(key_slot("{}"), 15257u);
  EXPECT_EQ(key_slot(""), 0u);
}

TEST(RedisSlots, SetsAgreeWithBitmaps) {
  constexpr Slot kRange = 40;
  uint64_t bits = 1;
  const auto draw = [&](std::bitset<kRange>& bitmap) {
    std::vector<SlotRange> ranges;
    for (int i = 0; i < 4; ++i) {
      const auto first = static_cast<Slot>((bits = scramble(bits)) % (kRange - 8));
      ranges.push_back({first, first + static_cast<Slot>((bits >> 20) % 8)});
      for (Slot slot = first; slot <= ranges.back().last; ++slot) bitmap.set(slot);
    }
    return SlotSet(ranges);
  };
  for (int round = 0; round < 300; ++round) {
    std::bitset<kRange> a;
    std::bitset<kRange> b;
    const SlotSet first = draw(a);
    const SlotSet second = draw(b);
    EXPECT_EQ(first.overlaps(second), (a & b).any());
    EXPECT_EQ(first.with(second).size(), (a | b).count());
    for (Slot slot = 0; slot < kRange; ++slot) {
      EXPECT_EQ(first.without(second).contains(slot), a[slot] && !b[slot]);
    }
  }
}

std::string run_on(Dataset& data, const std::vector<std::string>& text, int64_t now = 0) {
  const Words words(text.begin(), text.end());
  Call call{.words = words, .data = data, .now = now};
  const wire::Reply reply = find_command(words)->run(call);
  wire::Entry entry;
  *entry.mutable_changes() = call.changes;
  data.apply(entry);
  return reply.status() + reply.error() + reply.bulk();
}

// Debian's Redis 7.0, with which the other commands are compared, has no IFEQ.
TEST(RedisCommands, SetIfeqReplacesOnlyAnEqualValue) {
  Dataset data;
  EXPECT_EQ(run_on(data, {"SET", "k", "a", "IFEQ", ""}), "");
  EXPECT_EQ(run_on(data, {"SET", "k", "a"}), "OK");
  EXPECT_EQ(run_on(data, {"SET", "k", "b", "IFEQ", "x"}), "");
  EXPECT_EQ(run_on(data, {"SET", "k", "b", "IFEQ", "a", "GET"}), "a");
  EXPECT_EQ(run_on(data, {"GET", "k"}), "b");
  EXPECT_EQ(run_on(data, {"SET", "k", "c", "NX", "IFEQ", "b"}), "ERR syntax error");
  EXPECT_EQ(run_on(data, {"SET", "k", "c", "IFEQ"}), "ERR syntax error");
}

TEST(RedisCommands, AnExpiredKeyIsHiddenUntilItsMasterDeletesIt) {
  Dataset data;
  run_on(data, {"SET", "k", "a", "PX", "10"}, 100);
  EXPECT_EQ(run_on(data, {"GET", "k"}, 110), "a");
  EXPECT_EQ(run_on(data, {"GET", "k"}, 111), "");
  EXPECT_EQ(data.expired_keys(111, 5), std::vector<std::string>{"k"});
  EXPECT_EQ(Dataset::from_snapshot(data.snapshot()), data);
}

TEST(RedisCommands, ValuesAndRepliesHaveLimits) {
  Dataset data;
  run_on(data, {"SET", "k", std::string(kMaxStringBytes, 'x')});
  EXPECT_EQ(run_on(data, {"APPEND", "k", "y"}), "ERR string exceeds maximum allowed size (1 MiB)");
  EXPECT_EQ(run_on(data, {"MGET", "k", "k", "k", "k", "k"}),
            "ERR reply exceeds the limit of 4 MiB");
}

// Nine nodes: n1 to n3 are masters, and n4 and n7 replicate n1.
class RedisBus : public ::testing::Test {
 protected:
  static constexpr Duration kTimeout = 1s;

  static Cluster node(uint32_t self) {
    std::vector<NodeId> servers;
    for (uint32_t i = 1; i <= 9; ++i) servers.push_back(NodeId{i});
    return {{.self = NodeId{self}, .node_timeout = kTimeout, .election_delay = 100ms},
            initial_config(servers, 3),
            Rules()};
  }
  void hear(Cluster& receiver, uint32_t from, const wire::Gossip& gossip) {
    wire::Pong pong;
    *pong.mutable_gossip() = gossip;
    pong.set_answers_ping(true);
    receiver.on_pong(NodeId{from}, pong, now);
  }
  void fail(Cluster& receiver, uint32_t failed) {
    wire::Fail message;
    message.set_node(failed);
    receiver.on_fail(message, now);
  }
  void grant(Cluster& replica, uint32_t voter, uint64_t epoch) {
    wire::FailoverAuthAck ack;
    ack.set_epoch(epoch);
    replica.on_auth_ack(NodeId{voter}, ack, now);
  }
  // Ticks until the replica of n1 asks for votes.
  wire::FailoverAuthRequest campaign(Cluster& replica) {
    fail(replica, 1);
    for (;; now += 10ms) {
      replica.tick(now, Dataset(1));
      for (const Send& send : replica.take_effects().sends) {
        if (send.kind == Send::Kind::kAuthRequest) return *replica.auth_request(send.epoch);
      }
    }
  }
  Cluster promoted() {
    Cluster replica = node(4);
    const uint64_t epoch = campaign(replica).epoch();
    grant(replica, 2, epoch);
    grant(replica, 3, epoch);
    return replica;
  }

  NodeTime now{1h};
};

TEST_F(RedisBus, PfailBecomesFailOnlyWithARecentReportOfAnotherMaster) {
  Cluster master = node(2);
  wire::Gossip report = master.gossip();
  report.add_failing(1);
  hear(master, 3, report);
  now += kTimeout;
  master.tick(now, Dataset(2));
  now += kTimeout + 1ms;
  master.tick(now, Dataset(2));
  hear(master, 5, report);
  EXPECT_TRUE(master.take_effects().declared_failed.empty());
  hear(master, 3, report);
  EXPECT_EQ(master.take_effects().declared_failed, std::vector{NodeId{1}});
}

TEST_F(RedisBus, AMasterStopsInTheMinorityAndWaitsBeforeItRejoins) {
  Cluster master = node(1);
  hear(master, 2, master.gossip());
  now += kTimeout;
  EXPECT_TRUE(master.is_up(now));
  now += 1ms;
  hear(master, 2, master.gossip());
  EXPECT_FALSE(master.is_up(now));
  now += kTimeout / 2;
  EXPECT_TRUE(master.is_up(now));
}

TEST_F(RedisBus, AMasterVotesOnceInAnEpochAndOnlyAgainstAFailedMaster) {
  Cluster first = node(4);
  Cluster second = node(7);
  Cluster voter = node(2);
  const wire::FailoverAuthRequest request = campaign(first);
  EXPECT_FALSE(voter.on_auth_request(NodeId{4}, request, now));
  fail(voter, 1);
  EXPECT_TRUE(voter.on_auth_request(NodeId{4}, request, now));
  now += 3 * kTimeout;
  EXPECT_FALSE(voter.on_auth_request(NodeId{7}, campaign(second), now));
  EXPECT_TRUE(voter.on_auth_request(NodeId{7}, campaign(second), now));
}

TEST_F(RedisBus, AMasterRefusesAReplicaThatHasMissedAFailover) {
  Cluster stale = node(7);
  Cluster voter = node(2);
  hear(voter, 4, promoted().gossip());
  fail(voter, 1);
  campaign(stale);
  EXPECT_FALSE(voter.on_auth_request(NodeId{7}, campaign(stale), now));
}

TEST_F(RedisBus, AReplicaIgnoresTheVotesOfItsEarlierElection) {
  Cluster replica = node(4);
  const uint64_t earlier = campaign(replica).epoch();
  grant(replica, 2, earlier);
  const uint64_t later = campaign(replica).epoch();
  grant(replica, 2, earlier);
  grant(replica, 3, later);
  EXPECT_FALSE(replica.is_master());
  grant(replica, 2, later);
  EXPECT_EQ(replica.layout().owner(0), NodeId{4});
  EXPECT_EQ(replica.layout().claim(NodeId{4}).config_epoch(), later);
}

TEST_F(RedisBus, AReplicaWithLessDataAsksLater) {
  Cluster behind = node(4);
  wire::Gossip ahead = behind.gossip();
  ahead.set_offset(5);
  hear(behind, 7, ahead);
  const NodeTime start = now;
  campaign(behind);
  EXPECT_GE(now - start, 300ms);
}

TEST_F(RedisBus, TheOldMasterAndItsOtherReplicaFollowTheWinner) {
  const wire::Gossip gossip = promoted().gossip();
  for (const uint32_t self : {1, 7}) {
    Cluster other = node(self);
    hear(other, 2, gossip);
    EXPECT_EQ(other.master(), NodeId{4});
  }
}

TEST_F(RedisBus, AReplacedMasterStaysInItsShardAlthoughAnotherHasImportedItsFirstSlot) {
  Cluster importer = node(2);
  hear(importer, 4, promoted().gossip());
  importer.claim_imported(0);
  EXPECT_EQ(importer.layout().successor(NodeId{1}), NodeId{4});
}

TEST_F(RedisBus, OfTwoMastersWithOneEpochTheSmallerIdMovesOn) {
  Cluster first = node(1);
  Cluster second = node(2);
  first.claim_imported(16000);
  second.claim_imported(16001);
  hear(second, 1, first.gossip());
  hear(first, 2, second.gossip());
  EXPECT_EQ(first.layout().claim(NodeId{1}).config_epoch(), 5u);
  EXPECT_EQ(second.layout().claim(NodeId{2}).config_epoch(), 4u);
}

TEST(RedisState, AWrongCheckpointIsReportedWithItsField) {
  State due;
  const std::string checkpoint = due.bytes();
  wire::Entry entry;
  entry.set_kind(wire::Entry::IMPORTING);
  entry.set_slot(7);
  entry.set_peer(2);
  due.data.apply(entry);
  EXPECT_EQ(storage::checkpoint_flaw(due, checkpoint),
            "slot 7 is absent, and should be IMPORTING from n2");
}

}  // namespace
}  // namespace seedbed::redis_cluster
