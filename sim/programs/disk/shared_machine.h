// SharedMachine: what the nodes that share volumes have in common. They use one disk and one page
// cache, and lose power together. Their processes, addresses and other files stay apart.
//
// Two nodes may mount one volume at different paths, and different volumes at one path. So each of
// their folders gets a place of its own on the disk.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/net/stack.h"
#include "sim/world/env.h"

namespace seedbed {
class Node;
}

namespace seedbed::programs {

class MountedDisk;

class SharedMachine {
 public:
  SharedMachine();

  // Call it at each start of a node, before it uses its disk.
  void add(Env& env);
  const std::set<NodeId>& nodes() const { return nodes_; }
  // The node under whose name the disk reports its operations.
  NodeId owner() const;

  // The place on the disk of a node's `folder`. An empty `volume` is one that no other mount has.
  const std::string& place_of(NodeId node, const std::string& folder, const std::string& volume);

  const std::shared_ptr<guest::FileTree> names = std::make_shared<guest::FileTree>();
  const std::shared_ptr<guest::net::NetworkStack::UnixSockets> sockets =
      std::make_shared<guest::net::NetworkStack::UnixSockets>();
  std::weak_ptr<MountedDisk> disk;  // expired while all nodes are down

 private:
  Node* first_ = nullptr;
  std::set<NodeId> nodes_;
  std::map<std::string, std::string> places_;  // by the volume, or by the node and its folder
};

}  // namespace seedbed::programs
