// Directory: the names by which nodes, clients and services address each other: "n1", "c4",
// "lin-kv". Reports use the same names.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/ids.h"

namespace seedbed::maelstrom {

class Directory {
 public:
  enum class Role { kServer, kClient, kService };

  void add(NodeId node, const std::string& name, Role role) {
    entries_[node] = {name, role};
    nodes_[name] = node;
    if (role == Role::kServer) servers_.push_back(name);
  }

  // Empty if there is no such node.
  std::string name(NodeId node) const {
    return entries_.contains(node) ? entries_.at(node).name : "";
  }
  std::optional<NodeId> find(const std::string& name) const {
    return nodes_.contains(name) ? std::optional(nodes_.at(name)) : std::nullopt;
  }
  bool is(NodeId node, Role role) const {
    return entries_.contains(node) && entries_.at(node).role == role;
  }
  const std::vector<std::string>& servers() const { return servers_; }

 private:
  struct Entry {
    std::string name;
    Role role{};
  };

  std::map<NodeId, Entry> entries_;
  std::map<std::string, NodeId> nodes_;
  std::vector<std::string> servers_;
};

}  // namespace seedbed::maelstrom
