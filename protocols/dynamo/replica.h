// Replica: the storage of one server. It holds the objects that the server owns, those that it
// keeps for others, its view of the ring, and a Merkle tree for each server that shares keys.
//
//   if (!replica.recover()) return;                  // Blocks.
//   const wire::Store::Request request = replica.offer("cart", wire::Store::HANDOFF);   // Blocks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/dynamo/core/merkle_tree.h"
#include "protocols/dynamo/core/rules.h"
#include "protocols/dynamo/core/state.h"
#include "protocols/parts/machine/durable_machine.h"
#include "sim/world/env.h"

namespace seedbed::dynamo {

class Replica {
 public:
  Replica(Env& env, const Cluster& cluster, Rules rules);

  // Blocks. Returns false if durable data was lost; the server must then not serve.
  bool recover();

  const Cluster& cluster() const { return cluster_; }
  const Rules& rules() const { return rules_; }
  const State& state() const { return machine_.state(); }

  // --- The ring ---

  // The durable membership, and its ring.
  const Counters& membership() const { return membership_; }
  const ring::Ring& ring() const { return ring_; }
  // Blocks. Merges `changes` into the membership.
  void merge_membership(const Counters& changes);
  // True from the moment at which this server decides to depart, before that is durable.
  bool is_departed() const { return has_departed(env_.self(), state().membership); }
  // The N servers that store `key`, in the order of preference.
  std::vector<NodeId> owners(const std::string& key) const;
  // The stored keys that this server does not own.
  const std::set<std::string>& foreign_keys() const { return foreign_keys_; }
  // For each other server, the tree over the stored keys that both own.
  const std::map<NodeId, MerkleTree>& trees() const { return trees_; }

  // --- Objects ---

  // Blocks until it is durable. Records that this server forwards `write`.
  void record_forwarded(const RequestId& write);
  // Adds a version for `request`. offer() waits for it to be durable.
  void create_version(const wire::Put::Request& request, VersionVector context);
  // Blocks. Returns a request with the siblings of `key`, once they are durable.
  wire::Store::Request offer(const std::string& key, wire::Store::Purpose purpose);
  // Blocks. Returns a request with `tombstones`, once they are durable.
  wire::Certify::Request offer(const std::vector<wire::Object>& tombstones);
  // Deletes the object `key` after a handoff.
  void drop(const std::string& key);
  // Deletes the certificates of a departed server, which accepts no versions anyway.
  void drop_certificates();

  // The handlers of requests from other servers. They block.
  wire::Fetch::Response on_fetch(const wire::Fetch::Request& request);
  wire::Store::Response on_store(const wire::Store::Request& request);
  wire::Certify::Response on_certify(const wire::Certify::Request& request);
  wire::Reap::Response on_reap(const wire::Reap::Request& request);

 private:
  // Versions leave the server with its current generation, which grows with each certificate and
  // each restart. A fence rejects the versions that were read before a certificate (reaper.h).
  uint64_t generation() const;
  Versions siblings_with(const std::string& key, const Versions& received) const;
  // The hints of `key` after it has received versions for the owner `hint`, or without a hint.
  std::vector<NodeId> hints_with(const std::string& key, std::optional<NodeId> hint);
  bool is_fenced(const WireCounters& generations);
  Dot next_dot(const std::string& key);
  void log_object(RecordType type, const wire::Object& record);
  void index(const std::string& key);
  void rebuild_ring();
  // Reports the versions of `key` to the page's picture. Requires shows_details_.
  void show_object(const std::string& key);

  Env& env_;
  const Cluster& cluster_;
  Rules rules_;
  machine::DurableMachine<State> machine_;

  Counters membership_;
  ring::Ring ring_;
  std::set<std::string> foreign_keys_;
  std::map<NodeId, MerkleTree> trees_;

  clocks::ReplicaId actor_;               // for keys that have no entry in last_dots_
  std::map<std::string, Dot> last_dots_;  // this incarnation's last write of each stored key
  uint32_t certifications_ = 0;           // in this incarnation
  bool shows_details_ = env_.shows_details();
};

}  // namespace seedbed::dynamo
