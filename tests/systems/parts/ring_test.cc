#include "protocols/parts/ring/ring.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/core/codec.h"
#include "sim/core/hash.h"

namespace seedbed::ring {
namespace {

constexpr size_t kKeys = 1'000'000;

// The positions of a million keys that differ in few characters, as real keys do.
const std::vector<Position>& million_keys() {
  static const std::vector<Position> kPositions = [] {
    std::vector<Position> positions;
    positions.reserve(kKeys);
    for (size_t i = 0; i < kKeys; ++i) positions.push_back(position_of(fmt::format("user:{}", i)));
    return positions;
  }();
  return kPositions;
}

std::vector<Member> equal_members(MemberId count, uint32_t zones = 1) {
  std::vector<Member> members;
  for (MemberId id = 1; id <= count; ++id) members.push_back({.id = id, .zone = id % zones});
  return members;
}

std::map<MemberId, double> shares_of(const Ring& ring) {
  std::map<MemberId, double> shares;
  for (const Position key : million_keys()) shares[ring.owner(key)] += 1.0 / kKeys;
  return shares;
}

const Move* move_of(const std::vector<Move>& plan, Position key) {
  const auto found = std::partition_point(
      plan.begin(), plan.end(), [key](const Move& move) { return move.range.last < key; });
  return found != plan.end() && found->range.contains(key) ? &*found : nullptr;
}

// The share of the keys that moves from each member to each other. Fails the test unless moves()
// lists exactly those keys.
std::map<std::pair<MemberId, MemberId>, double> flows(const Ring& before, const Ring& after) {
  const std::vector<Move> plan = moves(before, after);
  std::map<std::pair<MemberId, MemberId>, double> shares;
  size_t misplanned = 0;
  for (const Position key : million_keys()) {
    const MemberId from = before.owner(key);
    const MemberId to = after.owner(key);
    const Move* move = move_of(plan, key);
    const bool as_planned =
        move == nullptr ? from == to : from != to && move->from[0] == from && move->to[0] == to;
    if (!as_planned) ++misplanned;
    if (from != to) shares[{from, to}] += 1.0 / kKeys;
  }
  EXPECT_EQ(misplanned, 0U);
  return shares;
}

Ring ring_of(const std::vector<Member>& members, const std::vector<Token>& tokens) {
  return Ring::from_bytes(Codec::encode(uint32_t{1}, members, tokens)).value();
}

TEST(Ring, HasPositionsThatNeverChange) {
  EXPECT_EQ(position_of("cart"), 8007585521224417395U);
  EXPECT_EQ(hash_bytes(Ring(equal_members(3), 8).bytes()), 10193270307972415870U);
}

// The share of a member with V tokens has a relative standard deviation of 1 / sqrt(V), which is
// 6 % here. The bounds are four of them.
TEST(Ring, BalancesAMillionKeys) {
  for (const auto& [id, share] : shares_of(Ring(equal_members(20), 256))) {
    EXPECT_NEAR(share * 20, 1.0, 0.25) << id;
  }
}

TEST(Ring, GivesSharesInProportionToWeights) {
  const Ring ring({{.id = 1}, {.id = 2, .weight = 3}, {.id = 3, .weight = 6}}, 256);
  const std::map<MemberId, double> shares = shares_of(ring);
  for (const Member& member : ring.members()) {
    EXPECT_NEAR(shares.at(member.id) * 10 / member.weight, 1.0, 0.25) << member.id;
  }
}

TEST(Ring, MovesOnlyTheShareOfANewMember) {
  const Ring before(equal_members(9), 256);
  double moved = 0;
  for (const auto& [route, share] : flows(before, before.with({.id = 10}))) {
    EXPECT_EQ(route.second, 10U);
    moved += share;
  }
  EXPECT_NEAR(moved, 0.1, 0.025);
}

TEST(Ring, SpreadsTheKeysOfARemovedMemberOverAllOthers) {
  const Ring before(equal_members(10), 256);
  const auto moved = flows(before, before.without(4));
  EXPECT_EQ(moved.size(), 9U);
  for (const auto& [route, share] : moved) EXPECT_EQ(route.first, 4U);
}

TEST(Ring, SplitsAMemberInHalves) {
  for (const Ring& before : {Ring(equal_members(5), 16), Ring(equal_members(1), 1)}) {
    const auto moved = flows(before, before.split(1, {.id = 9}));
    ASSERT_EQ(moved.size(), 1U);
    EXPECT_NEAR(moved.at({1, 9}) / shares_of(before).at(1), 0.5, 0.01);
  }
}

TEST(Ring, MergesAllKeysOfAMemberIntoItsHeir) {
  const Ring before(equal_members(5), 16);
  const auto moved = flows(before, before.merged(2, 5));
  ASSERT_EQ(moved.size(), 1U);
  EXPECT_NEAR(moved.at({2, 5}), shares_of(before).at(2), 1e-9);
}

TEST(Ring, DoesNotDependOnTheOrderOfJoining) {
  const Ring joined =
      Ring({{.id = 3}}, 8).with({.id = 7}).with({.id = 1}).with({.id = 2}).without(7);
  EXPECT_EQ(joined, Ring(equal_members(3), 8));
}

TEST(Ring, WrapsAroundAndBreaksTiesByMember) {
  const Ring ring = ring_of(equal_members(3), {{10, 2}, {20, 1}, {20, 3}});
  EXPECT_EQ(ring.owner(0), 2U);
  EXPECT_EQ(ring.owner(10), 2U);
  EXPECT_EQ(ring.owner(11), 1U);
  EXPECT_EQ(ring.owner(20), 1U);
  EXPECT_EQ(ring.owner(kLastPosition), 2U);
  EXPECT_EQ(ring.preference_list(11, 3), (std::vector<MemberId>{1, 3, 2}));
  EXPECT_EQ(ring.ranges(), (std::vector<Range>{{0, 10}, {11, 20}, {21, kLastPosition}}));
  EXPECT_EQ(ring_of(equal_members(2), {{0, 1}, {kLastPosition, 2}}).ranges(),
            (std::vector<Range>{{0, 0}, {1, kLastPosition}}));
}

TEST(Ring, ListsDistinctMembersAndAsManyZonesAsThereAre) {
  for (uint32_t zones = 1; zones <= 4; ++zones) {
    const Ring ring(equal_members(7, zones), 4);
    for (const Range& range : ring.ranges()) {
      const std::vector<MemberId> all = ring.preference_list(range.first, 100);
      ASSERT_EQ(std::set<MemberId>(all.begin(), all.end()).size(), 7U);
      EXPECT_EQ(all.front(), ring.owner(range.first));
      std::set<uint32_t> seen;
      for (size_t count = 1; count <= all.size(); ++count) {
        const std::vector<MemberId> list = ring.preference_list(range.last, count);
        EXPECT_TRUE(list.size() == count && std::equal(list.begin(), list.end(), all.begin()));
        seen.insert(list.back() % zones);
        EXPECT_EQ(seen.size(), std::min<size_t>(count, zones));
      }
    }
  }
}

TEST(Ring, ReplacesOneReplicaOfARangeWhenAMemberJoins) {
  for (uint32_t zones = 1; zones <= 4; ++zones) {
    const Ring before(equal_members(8, zones), 8);
    const Ring after = before.with({.id = 9, .zone = 9 % zones});
    const std::vector<Move> plan = moves(before, after, 3);
    ASSERT_FALSE(plan.empty());
    for (const Move& move : plan) {
      for (const MemberId id : move.to) {
        EXPECT_EQ(std::count(move.from.begin(), move.from.end(), id), id == 9 ? 0 : 1);
      }
    }
    for (size_t i = 0; i < 10'000; ++i) {
      const std::vector<MemberId> list = after.preference_list(million_keys()[i], 3);
      ASSERT_EQ(move_of(plan, million_keys()[i]) != nullptr,
                std::count(list.begin(), list.end(), 9) == 1);
    }
  }
}

TEST(Ring, DecodesDamagedBytesToNothingOrToAUsableRing) {
  const Ring ring(equal_members(3, 2), 2);
  EXPECT_EQ(Ring::from_bytes(ring.bytes()), ring);
  size_t rejected = 0;
  for (uint64_t seed = 1; seed <= 2'000; ++seed) {
    std::string bytes = ring.bytes();
    bytes[scramble(seed) % bytes.size()] = static_cast<char>(mix(seed, 1) % 5);
    const std::optional<Ring> decoded = Ring::from_bytes(bytes);
    if (decoded) {
      EXPECT_EQ(decoded->preference_list(seed, 3).size(), 3U);
    } else {
      ++rejected;
    }
  }
  EXPECT_GT(rejected, 500U);
}

}  // namespace
}  // namespace seedbed::ring
