#include "protocols/sharding/core/changes.h"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "sim/core/codec.h"
#include "tests/random.h"

namespace seedbed::sharding {
namespace {

TEST(Changes, AreParsedInAnyCaseAndBetweenAnySeparators) {
  EXPECT_EQ(parse_changes(" Add,SPLIT ,\tmerge\r\nremove,"),
            (std::vector{Change::kAdd, Change::kSplit, Change::kMerge, Change::kRemove}));
  EXPECT_EQ(parse_changes("add grow"), std::nullopt);
}

TEST(Changes, OfRandomPiecesAreParsedExactlyIfEachWordIsAName) {
  constexpr auto kWords = std::to_array<std::string_view>({"add", "Merge", "ad", "addadd", "\xff"});
  Random random(1);
  for (int i = 0; i < 2000; ++i) {
    std::string text;
    bool is_valid = true;
    const size_t count = random.below(4);
    for (size_t word = 0; word < count; ++word) {
      const size_t chosen = random.below(kWords.size());
      is_valid = is_valid && chosen < 2;
      text += std::string(kWords[chosen]) + std::string(1 + random.below(2), " ,"[random.below(2)]);
    }
    const auto changes = parse_changes(text);
    ASSERT_EQ(changes.has_value(), is_valid) << text;
    ASSERT_EQ(changes.value_or(std::vector<Change>(count)).size(), count) << text;
  }
}

// Fails unless the shards' ranges partition the ring, and agree with the lookup of single
// positions.
void expect_partition(const mover::Routing& routing) {
  movable::Ranges all;
  for (mover::StoreId shard = 1; shard <= routing.last_store; ++shard) {
    const movable::Ranges own = routing.ranges_of(shard);
    EXPECT_TRUE(movable::common(all, own).empty());
    all = movable::joined(all, own);
    for (const ring::Range& range : own) {
      EXPECT_EQ(routing.owner(range.first), shard);
      EXPECT_EQ(routing.owner(range.last), shard);
    }
  }
  EXPECT_EQ(all, movable::everything());
}

TEST(Changes, LeaveEveryPositionWithOneOwnerAfterEveryRecord) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    Random random(seed);
    mover::Config config(
        ring::Ring({{.id = 1}, {.id = 2}}, 1 + static_cast<uint32_t>(random.below(4))));
    const auto log = [&](const mover::Decision& decision) {
      const std::string record = Codec::encode(mover::Record{config.records() + 1, decision});
      EXPECT_TRUE(config.apply(record));
      EXPECT_FALSE(config.apply(record));
      expect_partition(config.routing());
      const uint64_t fingerprint = config.fingerprint();
      mover::Config restored(ring::Ring({{.id = 9}}, 1));
      EXPECT_TRUE(restored.restore(config.bytes()));
      EXPECT_EQ(restored.fingerprint(), fingerprint);
    };
    for (int i = 0; i < 8; ++i) {
      const auto change = static_cast<Change>(random.below(4));
      const ring::Ring next = ring_after(config.routing(), change, random.next(), Rules());
      log(mover::Plan{next.bytes()});
      while (const auto route = config.routing().pending_route()) {
        log(mover::Begin{*route, config.routing().ranges_of(*route)});
        log(mover::Enter{.phase = mover::Phase::kSwitch});
        log(mover::Enter{.phase = mover::Phase::kIdle});
      }
      log(mover::Settle());
      EXPECT_EQ(config.routing().ring, next);
    }
  }
}

}  // namespace
}  // namespace seedbed::sharding
