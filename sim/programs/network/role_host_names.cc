#include "sim/programs/network/role_host_names.h"

#include <fmt/format.h>

#include <map>

#include "sim/run/plan/program_roles.h"

namespace seedbed::programs {

std::vector<std::pair<std::string, NodeId>> role_host_names(const Setup& setup) {
  if (setup.scenario == nullptr || setup.scenario->test_template().empty()) return {};
  std::vector<std::pair<std::string, NodeId>> names;
  std::vector<std::pair<std::string, NodeId>> numbered;
  std::map<std::string, int> counts;
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) {
      const std::string& role = role_of(*setup.scenario, node)->name();
      const int position = counts[role]++;
      if (position == 0) names.emplace_back(role, node);
      numbered.emplace_back(fmt::format("{}{}", role, position), node);
    }
  }
  for (const auto& entry : numbered) {
    if (!counts.contains(entry.first)) names.push_back(entry);
  }
  return names;
}

}  // namespace seedbed::programs
