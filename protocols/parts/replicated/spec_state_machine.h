// The checks of one replicated::StateMachine, whose members are the servers of the setup.
#pragma once

#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::replicated {

inline constexpr Duration kElectionTimeout = 150ms;

// That timeout as an operator would raise it for the scenario's network and disks.
Duration election_timeout_for(const Setup& setup);

// How much longer a sync takes than on a fast disk. Groups that share a disk wait for each other's.
Duration excess_sync_time(const Setup& setup);

// Raft's checks, and Coherent: members that have applied the same commands have the same state,
// also after a snapshot. The group must have kElectionTimeout, or a longer one.
const std::vector<CheckSpec>& state_machine_checks();

// Extends the `content`, `caption` and `leads` of a protocol that has a group. Raft's answer
// applies to the events for which the protocol's own functions, which may be empty, have none.
void describe_group(ProtocolSpec& spec);

}  // namespace seedbed::replicated
