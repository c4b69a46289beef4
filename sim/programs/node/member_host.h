// A server's part in changes of membership. For a role whose members never change, these functions
// neither block nor start a fiber.
#pragma once

#include <memory>

#include "sim/programs/node/machine.h"
#include "sim/programs/node/membership.h"

namespace seedbed::programs {

Membership& membership_of(const Machine& machine);

// For an idle node: lets nobody wait for it, and blocks until it is to start as a newcomer.
void await_admission(Machine& server);

// Spawns the fibers that run the commands of changes, and that see a newcomer get ready. `program`
// is the node's present job, and must outlive them.
void take_part_in_changes(Machine& server, const std::shared_ptr<Job>& program);

// `program` has exited. Returns false if the node is neither joining nor leaving. Otherwise the
// exit is no failure, and this blocks until the program is to start again, which may be never.
bool await_restart_in_change(Machine& server, const Job& program);

// For checks after the faults. Blocks until no change concerns the node. Returns false if the node
// is idle, or if it is unknown whether it is a member.
bool await_certain_membership(Machine& server);

}  // namespace seedbed::programs
