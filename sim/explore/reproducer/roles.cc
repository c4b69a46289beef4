#include "sim/explore/reproducer/roles.h"

#include <algorithm>

#include "sim/run/components/components.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/simulation.h"

namespace seedbed {

std::vector<std::string> roles_in_run(const Scenario& scenario, const run::Script* script) {
  const Setup setup = make_setup(scenario, script);
  std::vector<std::string> roles(node_names(scenario).size() - setup.services.size());
  for (const NodeId client : setup.clients) {
    if (const run::Role* role = role_of(scenario.data, client))
      roles[number(client)] = role->name();
  }
  if (!scenario.protocol->part) return roles;
  for (const NodeId server : setup.servers) {
    roles[number(server)] = scenario.protocol->part(setup, server);
  }
  return roles;
}

bool can_remove_server(const Scenario& scenario, const run::Script& script, NodeId server) {
  const ProtocolSpec& protocol = *scenario.protocol;
  const Setup setup = make_setup(scenario, &script);
  if (setup.servers.size() <= 1) return false;
  if (protocol.needs_server && protocol.needs_server(setup, server)) return false;

  std::vector<std::string> others = roles_in_run(scenario, &script);
  std::string role;
  role.swap(others[number(server)]);
  const bool last_of_role = std::find(others.begin(), others.end(), role) == others.end();
  if (last_of_role && !protocol.needs_server) return false;

  run::Script smaller = script;
  smaller.add_absent(node_names(scenario)[number(server)]);
  return roles_in_run(scenario, &smaller) == others;
}

bool can_remove_component(const Scenario& scenario, const run::Script& script,
                          std::string_view name) {
  const Setup setup = make_setup(scenario, &script);
  const auto uses_it = [&](const auto& other) {
    return find_component(other->setup, name) != nullptr;
  };
  return std::none_of(setup.components.begin(), setup.components.end(), uses_it) &&
         find_component(setup, name)->own_clients.size() < setup.clients.size();
}

}  // namespace seedbed
