// Multi-version storage and its timestamps.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/parts/mvcc/store.h"
#include "sim/core/hash.h"

namespace seedbed::mvcc {
namespace {

Timestamp at(int64_t wall) { return {.wall = wall}; }

// A store of four keys with random versions below timestamp 50, a third of them tombstones.
Store random_store(uint64_t seed) {
  Store store;
  for (uint64_t i = 0; i < 30; ++i) {
    const uint64_t bits = mix(seed, i);
    store.put(std::string(1, static_cast<char>('a' + bits % 4)),
              at(static_cast<int64_t>(bits / 4 % 50)),
              bits / 200 % 3 == 0 ? Value() : Value(std::to_string(i)));
  }
  return store;
}

TEST(MvccTimestamp, NeighboursCarryIntoTheWallTime) {
  EXPECT_EQ(at(5).next(), (Timestamp{5, 1}));
  EXPECT_EQ(at(5).previous(), (Timestamp{4, Timestamp::kLastLogical}));
  EXPECT_EQ(at(5).previous().next(), at(5));
}

TEST(MvccTimestamp, TheDefaultIsBelowAClockThatIsBehindTheStartOfTheRun) {
  EXPECT_LT(Timestamp(), Timestamp::at(WallTime(-24h)));
  EXPECT_EQ(Timestamp::at(WallTime(-24h)).time(), WallTime(-24h));
}

TEST(MvccStore, AReadReturnsTheNewestVersionAtOrBelowItsTimestamp) {
  Store store;
  store.put("k", at(30), std::nullopt);
  store.put("k", at(10), "first");
  store.put("k", at(20), "replaced");
  store.put("k", at(20), "second");
  EXPECT_EQ(store.version_at("k", at(9)), nullptr);
  EXPECT_EQ(store.value_at("k", at(10)), "first");
  EXPECT_EQ(store.value_at("k", at(29)), "second");
  EXPECT_EQ(*store.newest("k"), (Version{at(30), std::nullopt}));
  EXPECT_EQ(store.versions(), 3u);
}

TEST(MvccStore, GarbageCollectionChangesNoReadAtOrAboveTheThreshold) {
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const Store before = random_store(seed);
    const auto threshold = static_cast<int64_t>(seed);
    Store after = before;
    after.collect_garbage(at(threshold));
    for (const std::string& key : before.keys()) {
      for (int64_t t = threshold; t <= 50; ++t) {
        EXPECT_EQ(after.value_at(key, at(t)), before.value_at(key, at(t))) << seed;
      }
    }
  }
}

TEST(MvccStore, GarbageCollectionLeavesOneVersionAndNoTombstone) {
  Store store;
  store.put("kept", at(1), "old");
  store.put("kept", at(2), "new");
  store.put("gone", at(1), "old");
  store.put("gone", at(2), std::nullopt);
  store.collect_garbage(at(2));
  store.collect_garbage(at(1));
  EXPECT_EQ(store.keys(), std::vector<std::string>{"kept"});
  EXPECT_EQ(store.versions(), 1u);
  EXPECT_EQ(store.threshold(), at(2));
}

TEST(MvccStore, ASplitMovesTheKeyAndAllGreaterOnes) {
  Store left = random_store(1);
  left.collect_garbage(at(1));
  const size_t versions = left.versions();
  const Store right = left.split_off("c");
  EXPECT_EQ(left.keys(), (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(right.keys(), (std::vector<std::string>{"c", "d"}));
  EXPECT_EQ(left.versions() + right.versions(), versions);
  EXPECT_EQ(right.threshold(), at(1));
}

TEST(MvccStore, ItsBytesRestoreItAndTruncatedOnesChangeNothing) {
  Store store = random_store(2);
  store.collect_garbage(at(10));
  const std::string bytes = store.bytes();
  Store copy = random_store(3);
  EXPECT_FALSE(copy.restore(bytes.substr(0, bytes.size() - 1)));
  EXPECT_EQ(copy, random_store(3));
  EXPECT_NE(copy.fingerprint(), store.fingerprint());
  ASSERT_TRUE(copy.restore(bytes));
  EXPECT_EQ(copy, store);
  EXPECT_EQ(copy.fingerprint(), store.fingerprint());
}

}  // namespace
}  // namespace seedbed::mvcc
