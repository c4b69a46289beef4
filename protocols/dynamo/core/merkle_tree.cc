#include "protocols/dynamo/core/merkle_tree.h"

#include "protocols/parts/ring/ring.h"
#include "sim/core/hash.h"

namespace seedbed::dynamo {
namespace {

// The root has 16 children, and each of them 16 leaves.
constexpr MerkleTree::Node kFanOut = 16;
constexpr MerkleTree::Node kFirstLeaf = 1 + kFanOut;
constexpr int kLeafBits = 8;

}  // namespace

void MerkleTree::set(const std::string& key, uint64_t digest) {
  const ring::Position position = ring::position_of(key);
  const auto hash_of = [position](uint64_t of) { return of == 0 ? 0 : mix(position, of); };
  const Node leaf = kFirstLeaf + static_cast<Node>(position >> (64 - kLeafBits));
  Digests& digests = leaves_[leaf];
  const uint64_t difference = hash_of(digests[key]) ^ hash_of(digest);
  digests[key] = digest;
  if (digest == 0) digests.erase(key);
  for (Node node = leaf; node != kRoot; node = (node - 1) / kFanOut) hashes_[node] ^= difference;
  hashes_[kRoot] ^= difference;
}

uint64_t MerkleTree::hash(Node node) const {
  const auto found = hashes_.find(node);
  return found == hashes_.end() ? 0 : found->second;
}

std::vector<MerkleTree::Node> MerkleTree::children(Node node) const {
  std::vector<Node> children;
  if (node >= kFirstLeaf) return children;
  for (Node child = node * kFanOut + 1; child <= (node + 1) * kFanOut; ++child) {
    if (hash(child) != 0) children.push_back(child);
  }
  return children;
}

const MerkleTree::Digests& MerkleTree::digests(Node node) const {
  static const Digests kNoKeys;
  const auto found = leaves_.find(node);
  return found == leaves_.end() ? kNoKeys : found->second;
}

}  // namespace seedbed::dynamo
