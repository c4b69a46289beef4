// A table that is read by position while its writers overlap.
#include "protocols/parts/services/sequence.h"

#include <gtest/gtest.h>

#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/rules.h"

namespace seedbed::services {
namespace {

TEST(SequenceTest, IsSettledUpToTheFirstTransactionThatMayYetCommit) {
  Sequence sequence(4);
  const uint64_t slow = sequence.begin();
  const uint64_t quick = sequence.begin();
  sequence.end(quick);
  EXPECT_EQ(sequence.settled(), 4u) << "the slow one comes behind the quick one";
  EXPECT_EQ(Rules(Mutant::kPassesOver).reads_to(sequence), quick);
  EXPECT_EQ(Rules().reads_to(sequence), 4u);
  sequence.end(slow);
  EXPECT_EQ(sequence.settled(), quick);
}

TEST(StoreTest, KeepsWhatWasToldUntilItWasPublished) {
  PackedStore store;
  Transaction transaction;
  transaction.heard = {{.key = "a/placed", .body = "x"}};
  transaction.told = {{3, {.key = "a/done", .body = "y"}}};
  ASSERT_TRUE(store.take(kTransaction, encode(transaction)));
  EXPECT_TRUE(store.heard().contains("a/placed"));
  EXPECT_EQ(store.last_told(), 3u);
  PackedStore other;
  ASSERT_TRUE(other.restore(store.bytes()));
  EXPECT_EQ(other.told(), store.told());
  Transaction published;
  published.published = 3;
  ASSERT_TRUE(other.take(kTransaction, encode(published)));
  EXPECT_TRUE(other.told().empty());
  EXPECT_EQ(other.published(), 3u);
}

}  // namespace
}  // namespace seedbed::services
