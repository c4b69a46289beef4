#include "protocols/parts/clocks/version_vector.h"

#include <gtest/gtest.h>

namespace seedbed::clocks {
namespace {

constexpr ReplicaId kA = replica_of(NodeId{1}, 1);
constexpr ReplicaId kB = replica_of(NodeId{2}, 1);
constexpr ReplicaId kSecondLifeOfB = replica_of(NodeId{2}, 2);

TEST(VersionVector, TakesAnAbsentReplicaForZero) {
  const VersionVector written({{kA, 0}, {kB, 2}});
  const VersionVector absent({{kB, 2}});
  EXPECT_EQ(compare(written, absent), Order::kEqual);
  EXPECT_EQ(written, absent);
  EXPECT_EQ(compare(VersionVector(), absent), Order::kBefore);
  EXPECT_EQ(compare(absent, VersionVector()), Order::kAfter);
}

TEST(VersionVector, TellsConcurrentFromLater) {
  const VersionVector both({{kA, 1}, {kB, 1}});
  EXPECT_EQ(compare(VersionVector({{kA, 1}}), VersionVector({{kB, 1}})), Order::kConcurrent);
  EXPECT_EQ(compare(both, VersionVector({{kB, 1}})), Order::kAfter);
  EXPECT_EQ(compare(both, VersionVector({{kA, 2}})), Order::kConcurrent);
}

TEST(VersionVector, MergesToTheLeastThatContainsBoth) {
  VersionVector merged({{kA, 3}, {kSecondLifeOfB, 1}});
  merged.merge(VersionVector({{kA, 1}, {kB, 4}}));
  EXPECT_EQ(to_string(merged), "{n1: 3, n2: 4, n2'2: 1}");
  merged.intersect(VersionVector({{kA, 2}, {kB, 9}}));
  EXPECT_EQ(to_string(merged), "{n1: 2, n2: 4}");
}

TEST(VersionVector, NamesTheNextUpdate) {
  VersionVector seen;
  EXPECT_EQ(seen.next(kA), (Dot{kA, 1}));
  seen.add(seen.next(kA));
  seen.add(seen.next(kA));
  EXPECT_TRUE(seen.contains(Dot{kA, 2}));
  EXPECT_FALSE(seen.contains(Dot{kA, 3}));
  EXPECT_EQ(seen.updates(), 2U);
}

}  // namespace
}  // namespace seedbed::clocks
