// The tree and the verifier of its proofs, against RFC 9162, section 2.1.
#include "protocols/evidence/merkle_tree.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <span>

#include "protocols/evidence/verifier.h"
#include "protocols/parts/crypto/crypto.h"

namespace seedbed::evidence {
namespace {

using Leaves = std::span<const std::string>;

size_t split_of(Leaves leaves) {
  size_t k = 1;
  while (2 * k < leaves.size()) k *= 2;
  return k;
}

// The recursive definitions of MTH and PATH.
std::string mth(Leaves leaves) {
  if (leaves.empty()) return crypto::sha256("");
  if (leaves.size() == 1) return crypto::sha256(std::string(1, '\0').append(leaves[0]));
  const size_t k = split_of(leaves);
  return crypto::sha256(
      std::string(1, '\1').append(mth(leaves.first(k))).append(mth(leaves.subspan(k))));
}

std::vector<std::string> path(size_t m, Leaves leaves) {
  if (leaves.size() == 1) return {};
  const size_t k = split_of(leaves);
  auto hashes = m < k ? path(m, leaves.first(k)) : path(m - k, leaves.subspan(k));
  hashes.push_back(mth(m < k ? leaves.subspan(k) : leaves.first(k)));
  return hashes;
}

std::string hex(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<uint8_t>(byte));
  return text;
}

MerkleTree tree_of(Leaves leaves) {
  MerkleTree tree;
  for (const std::string& leaf : leaves) tree.append(MerkleTree::leaf_hash(leaf));
  return tree;
}

std::vector<std::string> numbered_leaves(size_t count) {
  std::vector<std::string> leaves;
  while (leaves.size() < count) leaves.push_back(fmt::format("d{}", leaves.size()));
  return leaves;
}

// The reference leaves of Certificate Transparency's implementations.
TEST(EvidenceTree, HasThePublishedRoots) {
  const std::array<std::string, 8> leaves{
      "", std::string(1, '\0'), "\x10", " !", "01", "@ABC", "PQRSTUVW", "`abcdefghijklmno"};
  const MerkleTree tree = tree_of(leaves);
  EXPECT_EQ(hex(tree.root(1)), "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d");
  EXPECT_EQ(hex(tree.root(3)), "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77");
  EXPECT_EQ(hex(tree.root(7)), "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c");
  EXPECT_EQ(hex(tree.root(8)), "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328");
}

TEST(EvidenceTree, EveryRootAndPathIsThatOfTheDefinitionAndVerifies) {
  const std::vector<std::string> leaves = numbered_leaves(35);
  const MerkleTree tree = tree_of(leaves);
  for (size_t size = 0; size <= leaves.size(); ++size) {
    const Leaves prefix = Leaves(leaves).first(size);
    ASSERT_EQ(tree.root(size), mth(prefix)) << size;
    for (size_t index = 0; index < size; ++index) {
      const std::vector<std::string> proof = tree.path(index, size);
      ASSERT_EQ(proof, path(index, prefix)) << index << " of " << size;
      ASSERT_EQ(root_from_path(leaves[index], index, size, {proof.begin(), proof.end()}),
                tree.root(size));
    }
  }
}

TEST(EvidenceTree, APathProvesNoOtherIndexAndNoInnerNode) {
  const std::vector<std::string> leaves = numbered_leaves(11);
  const MerkleTree tree = tree_of(leaves);
  const std::vector<std::string> proof = tree.path(4, 11);
  std::vector<std::string_view> hashes(proof.begin(), proof.end());
  for (uint64_t index = 0; index <= 11; ++index) {
    EXPECT_EQ(root_from_path(leaves[4], index, 11, hashes) == tree.root(11), index == 4) << index;
  }
  hashes.erase(hashes.begin());
  EXPECT_EQ(root_from_path(leaves[4], 4, 11, hashes), std::nullopt);
  const std::string children = tree.leaf_hashes()[4] + tree.leaf_hashes()[5];
  EXPECT_NE(root_from_path(children, 2, 6, hashes), tree.root(11));
}

}  // namespace
}  // namespace seedbed::evidence
