// For protocols that embed Raft groups: the options of a group, and Raft's checks on each group.
//
//   raft::GroupOptions group = raft::group_options(setup, members, 150ms);
//   spec.checks = raft::group_checks([](const Setup& setup) {
//     return raft::Groups{.members = {setup.servers}, .election_timeout = 150ms};
//   });
#pragma once

#include <functional>
#include <vector>

#include "protocols/raft/server/group_member.h"
#include "sim/run/protocol.h"

namespace seedbed::raft {

// The rules of a group. If the run's mutant is one of Raft's, they have that bug.
Rules group_rules(const Setup& setup);
// A group with those rules, whose leader sends three heartbeats in each election timeout.
GroupOptions group_options(const Setup& setup, std::vector<NodeId> members,
                           Duration election_timeout);

// The groups of a run. A node is a member of one at most; more need components.
struct Groups {
  std::vector<std::vector<NodeId>> members;
  Duration election_timeout = Config().election_timeout;
};
using GroupsOf = std::function<Groups(const Setup& setup)>;

// Raft's checks of elections, replication and commitment, under their usual names. Each judges
// every group separately. They are left out of a run without groups.
std::vector<CheckSpec> group_checks(const GroupsOf& groups_of);
// For groups of raft::Replica: those checks, and Raft's checks of its state machine and its
// queries.
std::vector<CheckSpec> store_checks(const GroupsOf& groups_of);

}  // namespace seedbed::raft
