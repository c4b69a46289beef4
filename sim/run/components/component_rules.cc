#include "sim/run/components/component_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/run/components/components.h"
#include "sim/run/defaults.h"

namespace seedbed {
namespace {

constexpr size_t kMaxNameLength = 32;
constexpr int64_t kMaxClients = 10'000;

// The name is a directory, a prefix in events and a step of --set.
bool is_component_name(std::string_view name) {
  return !name.empty() && name.size() <= kMaxNameLength && name[0] >= 'a' && name[0] <= 'z' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string_view::npos;
}

class ComponentRules {
 public:
  explicit ComponentRules(const Scenario& scenario)
      : scenario_(scenario), servers_(VALUE_OR_DEFAULT(scenario.data, servers)) {}

  std::optional<Objection> first_objection() {
    const run::Scenario& data = scenario_.data;
    if (data.has_clients()) {
      return Objection{"clients", "each component has its own clients: set 'clients' there"};
    }
    int64_t clients = 0;
    for (int i = 0; i < data.component_size(); ++i) {
      if (std::optional<Objection> found = objection_to(i)) {
        return Objection{fmt::format("component[{}].{}", i, found->field), found->what};
      }
      clients += clients_of_component(data, i);
    }
    if (clients < 1 || clients > kMaxClients) {
      return Objection{"component[0]",
                       fmt::format("the components have {} clients in all, which is outside 1..{}",
                                   clients, kMaxClients)};
    }
    for (int32_t server = 1; server <= servers_; ++server) {
      if (occupied_.contains(server)) continue;
      return Objection{"servers", fmt::format("no component is placed on server {}", server)};
    }
    return std::nullopt;
  }

 private:
  std::optional<Objection> objection_to(int index) {
    const run::Component& component = scenario_.data.component(index);
    const std::string& name = component.name();
    if (!is_component_name(name)) {
      return Objection{"name", fmt::format("'{}' is no name for a component: use up to {} small "
                                           "letters, digits and '_', beginning with a letter",
                                           name, kMaxNameLength)};
    }
    if (users_.contains(name)) {
      return Objection{"name", fmt::format("two components are called '{}'", name)};
    }
    if (component.clients() < 0) return Objection{"clients", "clients must not be negative"};
    const run::Workload& workload = component.workload();
    if (workload.has_duplicate_permille() || workload.has_lost_answer_permille()) {
      return Objection{"workload",
                       "faults belong to the whole run: set the rates of duplicates "
                       "and lost answers in the scenario's own workload"};
    }
    std::set<int32_t> placement;
    if (auto found = read_placement(component, placement)) return found;
    if (auto found = objection_to_uses(component, placement)) return found;
    occupied_.insert(placement.begin(), placement.end());
    users_.try_emplace(name);
    return std::nullopt;
  }

  std::optional<Objection> read_placement(const run::Component& component,
                                          std::set<int32_t>& placement) const {
    for (const int32_t server : component.server()) {
      if (server < 1 || server > servers_) {
        return Objection{"server", fmt::format("server {} is outside 1..{}", server, servers_)};
      }
      if (!placement.insert(server).second) {
        return Objection{"server", fmt::format("server {} is listed twice", server)};
      }
    }
    for (int32_t server = 1; component.server().empty() && server <= servers_; ++server) {
      placement.insert(server);
    }
    return std::nullopt;
  }

  std::optional<Objection> objection_to_uses(const run::Component& component,
                                             const std::set<int32_t>& placement) {
    for (const std::string& name : component.uses()) {
      const auto used = users_.find(name);
      if (used == users_.end()) {
        return Objection{"uses", fmt::format("{} uses '{}', which is not a component above it",
                                             component.name(), name)};
      }
      for (const int32_t server : placement) {
        if (used->second.insert(server).second) continue;
        return Objection{"uses", fmt::format("{} is used twice from server {}, but a node can be "
                                             "only one client of it",
                                             name, server)};
      }
    }
    return std::nullopt;
  }

  const Scenario& scenario_;
  int64_t servers_;
  std::set<int32_t> occupied_;                      // servers that have a component
  std::map<std::string, std::set<int32_t>> users_;  // by component: the servers that use it
};

}  // namespace

std::optional<Objection> objection_to_components(const Scenario& scenario) {
  if (scenario.data.component().empty()) return std::nullopt;
  return ComponentRules(scenario).first_objection();
}

}  // namespace seedbed
