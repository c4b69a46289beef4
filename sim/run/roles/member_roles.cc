#include "sim/run/roles/member_roles.h"

#include "sim/run/roles/program_roles.h"

namespace seedbed {

bool is_spare(const run::Scenario& data, NodeId node) {
  const run::Role* const role = role_of(data, node);
  return role != nullptr &&
         role_of(data, NodeId{number(node) + static_cast<uint32_t>(role->spares())}) != role;
}

bool allows_change(const run::Role& role, FaultKind kind) {
  if (kind == FaultKind::kRemoveServer) return !role.remove_member().empty();
  return kind == FaultKind::kAddServer &&
         (role.spares() > 0 || !role.add_member().empty() || !role.join_command().empty());
}

}  // namespace seedbed
