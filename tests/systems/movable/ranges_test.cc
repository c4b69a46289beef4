#include "protocols/parts/movable/ranges.h"

#include <gtest/gtest.h>

#include <array>
#include <bitset>

namespace seedbed::movable {
namespace {

// Cells of the ring. Those at both ends are single positions, where an off-by-one would show.
constexpr auto kFirsts = std::to_array<ring::Position>(
    {0, 1, 2, 3, 1000, ring::kLastPosition - 2, ring::kLastPosition - 1, ring::kLastPosition});
using Cells = std::bitset<kFirsts.size()>;

Ranges ranges_of(Cells cells) {
  Ranges ranges;
  for (size_t i = 0; i < kFirsts.size(); ++i) {
    if (!cells[i]) continue;
    const ring::Position last = i + 1 < kFirsts.size() ? kFirsts[i + 1] - 1 : ring::kLastPosition;
    if (i > 0 && cells[i - 1]) {
      ranges.back().last = last;
    } else {
      ranges.push_back({.first = kFirsts[i], .last = last});
    }
  }
  return ranges;
}

TEST(Ranges, AgreeWithSetsOfBitsForAllPairs) {
  for (unsigned one = 0; one < 256; ++one) {
    for (unsigned other = 0; other < 256; ++other) {
      const Ranges some = ranges_of(one);
      const Ranges others = ranges_of(other);
      ASSERT_EQ(joined(some, others), ranges_of(one | other)) << one << " " << other;
      ASSERT_EQ(without(some, others), ranges_of(one & ~other)) << one << " " << other;
      ASSERT_EQ(common(some, others), ranges_of(one & other)) << one << " " << other;
    }
  }
}

TEST(Ranges, ContainAKeyAtEitherEnd) {
  const ring::Position at = ring::position_of("cart");
  EXPECT_TRUE(contains({{0, 5}, {at, at + 9}}, "cart"));
  EXPECT_TRUE(contains({{0, 5}, {at - 9, at}}, "cart"));
  EXPECT_FALSE(contains({{0, at - 1}, {at + 1, ring::kLastPosition}}, "cart"));
}

}  // namespace
}  // namespace seedbed::movable
