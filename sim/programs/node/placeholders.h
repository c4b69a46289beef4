// Placeholders in the commands, variables and files of a role (docs/reference/servers.md).
//
//   fill_in("--name {name} --cluster {peers|{name}={address}:2380}", setup, node)
//   // --name n1 --cluster n1=10.0.0.1:2380,n2=10.0.0.2:2380
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

#include "sim/os/process/command.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

// what() names the mistake and the remedy.
class BadPlaceholder : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// `text` as `node` gets it. Lists have only the nodes that `setup` has. Throws BadPlaceholder.
// `member` is the node that joins or leaves, and is given only for the commands of such a change.
std::string fill_in(std::string_view text, const Setup& setup, NodeId node, NodeId member = kWorld);

// The command of `node`, with the variables of its role. Placeholders are filled in in those, and
// not in the command's line.
ChildCommand command_of_node(const Setup& setup, NodeId node);

}  // namespace seedbed::programs
