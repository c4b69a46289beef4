#include "sim/programs/node/role_host_names.h"

#include <fmt/format.h>

#include <map>
#include <set>

#include "sim/run/plan/nodes.h"
#include "sim/run/plan/program_roles.h"

namespace seedbed::programs {

HostNames role_host_names(const Setup& setup, const ProgramPlan& plan) {
  if (setup.scenario == nullptr) return {};
  HostNames names;
  HostNames numbered;
  std::map<std::string, int> counts;
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) {
      const RolePlan& planned = plan.of(*role_of(*setup.scenario, node));
      const std::string& role = planned.name();
      const int position = counts[role]++;
      if (position == 0) {
        names.emplace_back(role, node);
        for (const std::string& alias : planned.aliases) names.emplace_back(alias, node);
      }
      numbered.emplace_back(fmt::format("{}{}", role, position), node);
    }
  }
  for (const auto& entry : numbered) {
    if (!counts.contains(entry.first)) names.push_back(entry);
  }
  std::set<std::string> taken{"localhost"};
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) taken.insert(name_in_run(setup, node));
  }
  std::erase_if(names, [&](const auto& entry) { return !taken.insert(entry.first).second; });
  return names;
}

}  // namespace seedbed::programs
