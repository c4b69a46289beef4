#include "protocols/parts/clocks/vector_clock.h"

#include <gtest/gtest.h>

#include "protocols/parts/clocks/causal_inbox.h"
#include "protocols/parts/clocks/dotted_version.h"

namespace seedbed::clocks {
namespace {

constexpr ReplicaId kA = replica_of(NodeId{1}, 1);
constexpr ReplicaId kB = replica_of(NodeId{2}, 1);

TEST(VectorClock, FollowsMessagesAndNothingElse) {
  VectorClock a(kA);
  VectorClock b(kB);
  const VersionVector alone = b.tick();
  const VersionVector sent = a.tick();
  EXPECT_EQ(compare(alone, sent), Order::kConcurrent);
  const VersionVector received = b.receive(sent);
  EXPECT_EQ(compare(sent, received), Order::kBefore);
  EXPECT_EQ(compare(alone, received), Order::kBefore);
  EXPECT_EQ(compare(a.tick(), received), Order::kConcurrent);
}

TEST(DottedVersion, KeepsTwoWritesApartThatHadSeenTheSame) {
  const VersionVector read({{kA, 1}});
  const DottedVersion first{.dot = {kA, 2}, .seen = read};
  const DottedVersion second{.dot = {kA, 3}, .seen = read};
  EXPECT_EQ(compare(first, second), Order::kConcurrent);
  const DottedVersion third{.dot = {kB, 1}, .seen = VersionVector({{kA, 3}})};
  EXPECT_EQ(compare(second, third), Order::kBefore);
  EXPECT_EQ(compare(third, first), Order::kAfter);
}

TEST(CausalInbox, GivesOutWhatNeedNotWaitAnyMore) {
  CausalInbox<DottedVersion> inbox(2);
  VersionVector seen;
  const auto is_ready = [&](const DottedVersion& held) { return seen.contains(held.seen); };
  EXPECT_TRUE(inbox.hold({.dot = {kB, 1}, .seen = VersionVector({{kA, 2}})}));
  EXPECT_FALSE(inbox.hold({.dot = {kB, 1}, .seen = {}}));  // a duplicate
  EXPECT_FALSE(inbox.next(is_ready));
  seen.add({kA, 2});
  EXPECT_TRUE(inbox.hold({.dot = {kA, 9}, .seen = VersionVector({{kA, 8}})}));
  EXPECT_FALSE(inbox.hold({.dot = {kA, 7}, .seen = {}}));  // there is no room
  EXPECT_EQ(inbox.next(is_ready)->dot, (Dot{kB, 1}));
  EXPECT_FALSE(inbox.next(is_ready));
  EXPECT_EQ(inbox.size(), 1U);
}

}  // namespace
}  // namespace seedbed::clocks
