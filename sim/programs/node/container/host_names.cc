#include "sim/programs/node/container/host_names.h"

#include <fmt/format.h>

#include <functional>
#include <map>
#include <set>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {

namespace {

// `position` counts the replicas from 0.
std::set<std::string> names_of_container(const RolePlan& role, NodeId node, int position) {
  const ContainerPlan& container = *role.container;
  std::set<std::string> short_names{role.name(), hostname_of_container(role, node)};
  short_names.insert(role.aliases.begin(), role.aliases.end());
  if (!container.name.empty())
    short_names.insert(fmt::format("{}-{}", container.name, position + 1));
  std::set<std::string> names;
  for (const std::string& name : short_names) {
    names.insert(ascii_lower(name));
    for (const std::string& network : container.networks)
      names.insert(ascii_lower(fmt::format("{}.{}", name, network)));
  }
  std::erase_if(names, std::not_fn(is_host_name));
  return names;
}

}  // namespace

HostNames role_host_names(const Setup& setup, const ProgramPlan& plan) {
  if (setup.scenario == nullptr) return {};
  HostNames shared;
  HostNames names;
  HostNames numbered;
  std::map<std::string, int> counts;
  std::set<std::string> taken{"localhost"};
  for (const std::vector<NodeId>* group : {&setup.servers, &setup.clients}) {
    for (const NodeId node : *group) {
      const RolePlan& planned = plan.of(*role_of(*setup.scenario, node));
      const std::string& role = planned.name();
      const int position = counts[role]++;
      if (planned.container) {
        for (const std::string& name : names_of_container(planned, node, position))
          shared.emplace_back(name, node);
      } else if (position == 0) {
        names.emplace_back(role, node);
        for (const std::string& alias : planned.aliases) names.emplace_back(alias, node);
      }
      numbered.emplace_back(fmt::format("{}{}", role, position), node);
      taken.insert(name_in_run(setup, node));
    }
  }
  for (const auto& entry : numbered) {
    if (!counts.contains(entry.first)) names.push_back(entry);
  }
  std::erase_if(shared, [&](const auto& entry) { return taken.contains(entry.first); });
  for (const auto& entry : shared) taken.insert(entry.first);
  std::erase_if(names, [&](const auto& entry) { return !taken.insert(entry.first).second; });
  shared.insert(shared.end(), names.begin(), names.end());
  return shared;
}

std::string hostname_of_container(const RolePlan& role, NodeId node) {
  constexpr uint64_t kTwelveDigits = 0xffff'ffff'ffff;
  if (!role.container->hostname.empty()) return role.container->hostname;
  return fmt::format("{:012x}", mix(hash_bytes(role.name()), number(node)) & kTwelveDigits);
}

}  // namespace seedbed::programs
