// What a scenario says about the members of its roles (docs/reference/membership.md).
#pragma once

#include <cstdint>

#include "sim/core/ids.h"
#include "sim/fault/fault_kind.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

// True if the node is one of its role's `spares`, and so no member at first.
bool is_spare(const run::Scenario& data, NodeId node);

// True if `role` says how its nodes join, for the fault add_server, or leave, for remove_server.
bool allows_change(const run::Role& role, FaultKind kind);

// No removal leaves a role with fewer members than a majority of those with which it began.
constexpr int64_t min_members(int64_t first_members) { return first_members / 2 + 1; }

}  // namespace seedbed
