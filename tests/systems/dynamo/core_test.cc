// The pure parts of dynamo: versions, Merkle trees, membership and the durable state.
#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/dynamo/checks/index_set.h"
#include "protocols/dynamo/core/merkle_tree.h"
#include "protocols/dynamo/core/state.h"
#include "sim/core/hash.h"

namespace seedbed::dynamo {
namespace {

Dot dot(uint32_t node, uint64_t counter) { return {clocks::replica_of(NodeId{node}, 1), counter}; }

Version put(Dot name, const Versions& read, std::optional<std::string> value, int64_t time = 0) {
  return {.clock = {.dot = name, .seen = context_of(read)},
          .value = std::move(value),
          .timestamp = time};
}

Versions merged(const Versions& a, const Versions& b, wire::Conflicts how = wire::SIBLINGS) {
  return newest(united(a, b), how);
}

// Figure 3 of the paper.
TEST(Versions, ConcurrentUpdatesAreSiblingsUntilAWriteHasReadBoth) {
  const Version d1 = put(dot(1, 1), {}, "d1");
  const Version d2 = put(dot(1, 2), {d1}, "d2");
  const Version d3 = put(dot(2, 1), {d2}, "d3");
  const Version d4 = put(dot(3, 1), {d2}, "d4");
  EXPECT_EQ(merged({d1}, {d2}), Versions{d2});
  const Versions siblings = merged(merged({d4}, {d1}), {d3});
  EXPECT_EQ(siblings, (Versions{d3, d4}));
  const Version d5 = put(dot(1, 3), siblings, "d5");
  EXPECT_EQ(merged(siblings, {d5}), Versions{d5});
}

TEST(Versions, TwoWritesWithOneContextOnOneCoordinatorAreSiblings) {
  const Version base = put(dot(1, 1), {}, "base");
  const Version first = put(dot(1, 2), {base}, "first");
  const Version second = put(dot(1, 3), {base}, "second");
  EXPECT_EQ(merged({base, first}, {second}), (Versions{first, second}));
}

TEST(Versions, TheLastWriterWinsByTimestampAndThenByDot) {
  const Version early = put(dot(2, 1), {}, "early", 5);
  const Version late = put(dot(1, 1), {}, "late", 9);
  const Version tied = put(dot(3, 1), {}, "tied", 9);
  EXPECT_EQ(merged({early}, {late}, wire::LAST_WRITER), Versions{late});
  EXPECT_EQ(merged({tied}, {late}, wire::LAST_WRITER), Versions{tied});
  EXPECT_EQ(merged({late}, {tied}, wire::LAST_WRITER), Versions{tied});
}

TEST(Versions, MergeIsCommutativeAssociativeAndIdempotent) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    std::vector<Versions> replicas(3);
    for (uint64_t step = 1; step <= 30; ++step) {
      const uint64_t bits = mix(seed, step);
      const auto node = static_cast<uint32_t>(bits % 3);
      const Versions other = replicas[bits / 3 % 3];
      const Version write = put(dot(node + 1, step), other, "v");
      replicas[node] = merged(replicas[node], bits / 9 % 2 == 0 ? other : Versions{write});
      const Versions &a = replicas[0], &b = replicas[1], &c = replicas[2];
      ASSERT_EQ(merged(a, b), merged(b, a));
      ASSERT_EQ(merged(merged(a, b), c), merged(a, merged(b, c)));
      ASSERT_EQ(merged(a, a), a);
    }
  }
}

TEST(Versions, AKeyIsDeletedOnlyIfAllSiblingsAreTombstones) {
  const Version tombstone = put(dot(1, 1), {}, std::nullopt);
  EXPECT_TRUE(is_deleted({tombstone}));
  EXPECT_FALSE(is_deleted({tombstone, put(dot(2, 1), {}, "")}));
  EXPECT_FALSE(is_deleted({}));
}

TEST(Context, SurvivesEncodingAndRejectsOtherBytes) {
  const VersionVector context = context_of({put(dot(1, 4), {}, "a"), put(dot(2, 7), {}, "b")});
  const std::string bytes = encode_context(context);
  EXPECT_EQ(decode_context(bytes), context);
  EXPECT_EQ(decode_context(""), VersionVector());
  EXPECT_FALSE(decode_context(bytes.substr(1)));
  EXPECT_FALSE(decode_context(bytes + "x"));
}

// Returns the keys of `a` that differ in `b`, and counts the nodes that it compares.
std::vector<std::string> differences(const MerkleTree& a, const MerkleTree& b, size_t* compared) {
  std::vector<std::string> keys;
  for (std::vector<MerkleTree::Node> open{MerkleTree::kRoot}; !open.empty(); ++*compared) {
    const MerkleTree::Node node = open.back();
    open.pop_back();
    if (a.hash(node) == b.hash(node)) continue;
    for (const MerkleTree::Node child : a.children(node)) open.push_back(child);
    MerkleTree::Digests theirs = b.digests(node);
    for (const auto& [key, digest] : a.digests(node)) {
      if (theirs[key] != digest) keys.push_back(key);
    }
  }
  return keys;
}

TEST(MerkleTree, FindsAnyOneOfAThousandKeysAlongOnePath) {
  constexpr int kKeys = 1000;
  MerkleTree ours;
  MerkleTree theirs;
  for (int i = 0; i < kKeys; ++i) {
    ours.set(std::to_string(i), 1);
    theirs.set(std::to_string(kKeys - 1 - i), 1);
  }
  for (int i = 0; i < kKeys; ++i) {
    ASSERT_EQ(ours.hash(MerkleTree::kRoot), theirs.hash(MerkleTree::kRoot));
    const std::string key = std::to_string(i);
    theirs.set(key, i % 2 == 0 ? 2 : 0);
    size_t compared = 0;
    ASSERT_EQ(differences(ours, theirs, &compared), std::vector{key});
    ASSERT_LE(compared, 1u + 16 + 16);
    theirs.set(key, 1);
  }
}

TEST(Cluster, TheLastServersJoinAndThoseBeforeThemLeave) {
  Cluster cluster{.servers = {NodeId{1}, NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}}};
  cluster.options.set_n(2);
  cluster.options.set_virtual_nodes(4);
  cluster.options.set_joining(1);
  cluster.options.set_leaving(1);
  EXPECT_TRUE(cluster.is_seed(NodeId{2}));
  EXPECT_FALSE(cluster.is_seed(NodeId{3}));
  EXPECT_FALSE(cluster.has_planned_change(NodeId{3}));
  EXPECT_TRUE(cluster.has_planned_change(NodeId{4}));
  EXPECT_TRUE(cluster.ring({}).contains(4));
  EXPECT_FALSE(cluster.ring({}).contains(5));
  const Counters changes{{NodeId{4}, 1}, {NodeId{5}, 1}};
  EXPECT_FALSE(cluster.ring(changes).contains(4));
  EXPECT_TRUE(cluster.ring(changes).contains(5));
}

TEST(State, AReapRemovesTheTombstoneAndItsCertificateButNoSibling) {
  const Version tombstone = put(dot(1, 1), {}, std::nullopt);
  const Version live = put(dot(2, 1), {}, "live");
  const std::string deleted = object_record("k", {{tombstone}}).SerializeAsString();
  State state;
  ASSERT_TRUE(state.take(kCertificateRecord, deleted));
  const Object object{.versions = {tombstone, live}, .hints = {NodeId{3}}};
  ASSERT_TRUE(state.take(kObjectRecord, object_record("k", object).SerializeAsString()));
  State restored;
  ASSERT_TRUE(restored.restore(state.bytes()));
  EXPECT_EQ(restored.fields(), state.fields());

  ASSERT_TRUE(state.take(kReapRecord, deleted));
  EXPECT_EQ(state.object("k").versions, Versions{live});
  EXPECT_TRUE(state.certificates.empty());
}

TEST(State, RejectsMalformedRecords) {
  State state;
  EXPECT_FALSE(state.take(kObjectRecord, "\xff"));
  EXPECT_FALSE(state.take(kFencesRecord, "\xff"));
  EXPECT_FALSE(state.take(99, ""));
  EXPECT_FALSE(state.restore("x"));
}

TEST(IndexSet, AgreesWithASetAfterInsertsAndAMerge) {
  IndexSet dense;
  IndexSet sparse;
  std::set<size_t> expected;
  for (size_t i = 100; i < 400; ++i) {
    const size_t scattered = scramble(i) % 20'000;
    dense.insert(i);
    sparse.insert(scattered);
    expected.insert({i, scattered});
  }
  dense.merge(sparse);
  for (size_t i = 0; i < 21'000; ++i) ASSERT_EQ(dense.contains(i), expected.contains(i)) << i;
}

}  // namespace
}  // namespace seedbed::dynamo
