#include "sim/report/run_input.h"

#include "sim/explore/reproducer/roles.h"
#include "sim/run/plan/requests.h"
#include "sim/run/roles/kit_role.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/script.h"
#include "sim/run/simulation.h"

namespace seedbed {

ReportInput input_of_run(const Scenario& scenario, const RunResult& result,
                         std::span<const StoredEvent> events, const run::Script* script) {
  const Setup planned = make_setup(scenario);
  const Setup present = make_setup(scenario, script);
  std::vector<std::string> parts = roles_in_run(scenario, script);
  for (const NodeId client : present.clients) {
    if (const run::Role* role = role_of(scenario.data, client))
      parts[number(client)] = shown_name_of(*role);
  }
  return {.result = result,
          .protocol = *scenario.protocol,
          .node_names = node_names(scenario),
          .parts = std::move(parts),
          .servers = planned.servers.size(),
          .events = events,
          .schedule = script == nullptr ? std::vector<std::string>() : schedule_of(*script),
          .services = planned.services.size(),
          .absent_servers = planned.servers.size() - present.servers.size(),
          .absent_clients = planned.clients.size() - present.clients.size()};
}

std::vector<std::string> schedule_of(const run::Script& script) {
  std::vector<std::string> lines;
  for (const auto& fault : script.fault()) lines.push_back(in_words(fault));
  for (const auto& choice : script.choice()) lines.push_back(in_words(choice));
  for (const auto& request : script.request()) lines.push_back(in_words(request));
  return lines;
}

}  // namespace seedbed
