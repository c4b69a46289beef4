// Who coordinates, and who keeps data.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/core/ids.h"

namespace seedbed::two_phase_commit {

// Coordinators and participants have the names of servers. Where each is a group, that is the name
// of the group's first member.
struct Roles {
  std::vector<NodeId> coordinators;
  std::vector<NodeId> participants;
  std::vector<NodeId> machines;  // all of them
  uint32_t replicas = 1;         // of each coordinator and participant

  bool coordinates(NodeId name) const {
    return std::find(coordinators.begin(), coordinators.end(), name) != coordinators.end();
  }
  bool are_groups() const { return replicas > 1; }
  // Counted from 0.
  uint32_t group_of(NodeId machine) const { return (number(machine) - 1) / replicas; }
  // What that machine stands for; itself if it is no server.
  NodeId name_of(NodeId machine) const {
    if (!are_groups()) return machine;
    if (std::find(machines.begin(), machines.end(), machine) == machines.end()) return machine;
    return *std::find_if(machines.begin(), machines.end(),
                         [&](NodeId other) { return group_of(other) == group_of(machine); });
  }
  // Of the group that has this one.
  std::vector<NodeId> members(NodeId member) const {
    std::vector<NodeId> members;
    for (const NodeId machine : machines) {
      if (group_of(machine) == group_of(member)) members.push_back(machine);
    }
    return members;
  }
};

// The first `coordinators` of them coordinate, by their numbers: a script may leave out some
// servers. If that leaves nobody for a role, somebody is named who has no use for it.
inline Roles roles_of(const std::vector<NodeId>& servers, int32_t coordinators,
                      int32_t replicas = 1) {
  Roles roles;
  roles.machines = servers;
  roles.replicas = static_cast<uint32_t>(replicas);
  for (const NodeId node : servers) {
    if (roles.name_of(node) != node) continue;
    const bool first = roles.group_of(node) < static_cast<uint32_t>(coordinators);
    (first ? roles.coordinators : roles.participants).push_back(node);
  }
  if (servers.empty()) return roles;
  if (roles.coordinators.empty()) roles.coordinators.push_back(servers.front());
  if (roles.participants.empty()) roles.participants.push_back(servers.front());
  return roles;
}

}  // namespace seedbed::two_phase_commit
