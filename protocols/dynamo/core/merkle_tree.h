// MerkleTree: a hash tree over keys and the digests of their versions (section 4.7). Two replicas
// find the keys in which they differ by descending only into nodes whose hashes differ.
//
//   MerkleTree tree;
//   tree.set("cart", digest_of(versions));
//   if (tree.hash(MerkleTree::kRoot) != their_root) compare(tree.children(MerkleTree::kRoot));
//
// The leaves divide the ring evenly. A node's hash is the XOR of the hashes of the keys below it,
// so an update touches one node on each level, and the order of updates does not matter.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace seedbed::dynamo {

class MerkleTree {
 public:
  // Nodes are numbered level by level.
  using Node = uint32_t;
  using Digests = std::map<std::string, uint64_t>;  // by key
  static constexpr Node kRoot = 0;

  // Sets the digest of `key`. The digest 0 removes the key.
  void set(const std::string& key, uint64_t digest);

  // 0 if there is no key below `node`.
  uint64_t hash(Node node) const;
  // The children that have keys below them; none for a leaf.
  std::vector<Node> children(Node node) const;
  // The keys of a leaf; none for an inner node.
  const Digests& digests(Node node) const;

 private:
  std::map<Node, uint64_t> hashes_;
  std::map<Node, Digests> leaves_;
};

}  // namespace seedbed::dynamo
