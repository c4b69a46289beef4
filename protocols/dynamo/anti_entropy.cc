#include "protocols/dynamo/anti_entropy.h"

#include <utility>

namespace seedbed::dynamo {

const MerkleTree& AntiEntropy::tree_for(NodeId peer) const {
  static const MerkleTree kEmptyTree;
  const auto found = replica_.trees().find(peer);
  return found == replica_.trees().end() ? kEmptyTree : found->second;
}

wire::Compare::Response AntiEntropy::on_compare(NodeId from,
                                                const wire::Compare::Request& request) const {
  const MerkleTree& tree = tree_for(from);
  wire::Compare::Response response;
  for (const MerkleTree::Node node : request.nodes()) {
    response.add_hashes(tree.hash(node));
    for (const auto& [key, digest] : tree.digests(node)) {
      wire::KeyDigest& entry = *response.add_digests();
      entry.set_key(key);
      entry.set_digest(digest);
    }
  }
  return response;
}

std::vector<std::string> AntiEntropy::differing_keys(NodeId peer) {
  std::vector<std::string> keys;
  wire::Compare::Request level;
  level.add_nodes(MerkleTree::kRoot);
  while (level.nodes_size() > 0) {
    const auto response = peers_.call<wire::Compare>(peer, level);
    if (!response || response->hashes_size() != level.nodes_size()) break;
    MerkleTree::Digests theirs;
    for (const wire::KeyDigest& entry : response->digests()) theirs[entry.key()] = entry.digest();
    const MerkleTree& tree = tree_for(peer);
    wire::Compare::Request below;
    for (int i = 0; i < level.nodes_size(); ++i) {
      const MerkleTree::Node node = level.nodes(i);
      if (tree.hash(node) == response->hashes(i)) continue;
      for (const MerkleTree::Node child : tree.children(node)) below.add_nodes(child);
      for (const auto& [key, digest] : tree.digests(node)) {
        if (theirs[key] != digest) keys.push_back(key);
      }
    }
    level = std::move(below);
  }
  return keys;
}

void AntiEntropy::synchronize_next() {
  const auto& trees = replica_.trees();
  if (trees.empty()) return;
  const auto next = trees.upper_bound(last_peer_);
  const NodeId peer = last_peer_ = (next == trees.end() ? trees.begin() : next)->first;
  if (peers_.suspects(peer)) return;
  for (const std::string& key : differing_keys(peer)) {
    if (!replica_.state().objects.contains(key)) continue;
    env_.reached("dynamo.anti_entropy");
    if (!peers_.call<wire::Store>(peer, replica_.offer(key, wire::Store::ANTI_ENTROPY))) return;
  }
}

}  // namespace seedbed::dynamo
