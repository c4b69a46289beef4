// ObjectClient: sends operations on replicated data types to replicas. A retry goes to the same
// replica as the first attempt, because only that replica can recognise the duplicate.
//
// If a cart is stored as one value, the client does a read-modify-write: it reads the siblings,
// merges them, applies the operation, and writes the result with the version that it read.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocols/crdt/crdt.pb.h"
#include "sim/workload/client.h"
#include "sim/world/env.h"

namespace seedbed::crdt {

class ObjectClient final : public Client {
 public:
  ObjectClient(Env& env, std::vector<NodeId> replicas, wire::Carts carts = wire::BY_ARTICLE,
               Duration timeout = 200ms);

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return true; }
  void ask_first(NodeId server, uint64_t operation) override { chosen_[operation] = server; }

 private:
  Result<wire::Read::Response> read(NodeId replica, const std::string& key);
  Response change(NodeId replica, const wire::Change::Request& request);
  // Returns the key of the register that stores the cart named in `key`. Returns "" if `key` is not
  // in a cart, or if carts are not stored as one value.
  std::string whole_cart(const std::string& key) const;
  Response change_cart(NodeId replica, const std::string& cart, const Operation& what,
                       wire::Change::Request request);

  Env& env_;
  std::vector<NodeId> replicas_;
  wire::Carts carts_;
  Duration timeout_;
  std::map<uint64_t, NodeId> chosen_;  // the replicas of ask_first(), by operation
};

}  // namespace seedbed::crdt
