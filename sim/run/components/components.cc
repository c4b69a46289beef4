#include "sim/run/components/components.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/component_event.h"
#include "sim/run/defaults.h"
#include "sim/run/simulation.h"
#include "sim/world/sabotage.h"

namespace seedbed {
namespace {

template <class List, class Value>
bool has_element(const List& list, const Value& value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

// The run's mutant as the component knows it: a sabotage is planted in every component.
std::string mutant_of_component(const std::string& mutant, std::string_view component) {
  if (find_sabotage(mutant) != nullptr) return mutant;
  const std::string prefix = qualified(component, "");
  return mutant.starts_with(prefix) ? mutant.substr(prefix.size()) : std::string();
}

std::vector<NodeId> servers_of_component(const run::Component& component, const Setup& whole) {
  std::vector<NodeId> servers = whole.servers;
  if (component.server().empty()) return servers;
  std::erase_if(servers, [&](NodeId server) {
    return !has_element(component.server(), static_cast<int32_t>(number(server)));
  });
  return servers;
}

void add_users_as_clients(const Component& user, Component& used) {
  std::vector<NodeId>& clients = used.setup.clients;
  clients.insert(clients.end(), user.setup.servers.begin(), user.setup.servers.end());
  std::sort(clients.begin(), clients.end());
}

}  // namespace

std::string qualified(std::string_view component, std::string_view name) {
  return fmt::format("{}{}{}", component, kComponentSeparator, name);
}

int64_t clients_of_component(const run::Scenario& data, int index) {
  const run::Component& component = data.component(index);
  if (component.has_clients()) return component.clients();
  const bool is_used = std::any_of(
      data.component().begin(), data.component().end(),
      [&](const run::Component& other) { return has_element(other.uses(), component.name()); });
  return is_used ? 0 : default_scenario().clients();
}

std::shared_ptr<google::protobuf::Message> options_of_component(const Scenario& whole, int index) {
  const ProtocolSpec& protocol = *whole.protocol->components[static_cast<size_t>(index)].protocol;
  std::shared_ptr<google::protobuf::Message> options(options_of(protocol).New());
  CHECK(options->ParseFromString(whole.data.component(index).options().value()));
  return options;
}

Scenario scenario_of_component(const Scenario& whole, int index) {
  const run::Component& component = whole.data.component(index);
  Scenario own{.name = whole.name,
               .data = whole.data,
               .protocol = whole.protocol->components[static_cast<size_t>(index)].protocol,
               .options = options_of_component(whole, index),
               .mutant = mutant_of_component(whole.mutant, component.name())};
  own.data.clear_component();
  own.data.clear_draw();
  own.data.set_protocol(component.protocol());
  if (!component.server().empty()) own.data.set_servers(component.server_size());
  own.data.set_clients(static_cast<int32_t>(clients_of_component(whole.data, index)));
  // A range replaces the scenario's; merging would keep an end that the component sets to 0.
  if (component.workload().has_think_ms()) own.data.mutable_workload()->clear_think_ms();
  own.data.mutable_workload()->MergeFrom(component.workload());
  return own;
}

std::vector<std::shared_ptr<const Component>> make_components(const Scenario& scenario,
                                                              const Setup& whole,
                                                              const run::Script* script) {
  const run::Scenario& data = scenario.data;
  const bool is_shrunk =
      script != nullptr && (script->kept_size() > 0 || script->absent_size() > 0);
  std::vector<std::shared_ptr<Component>> made;
  int64_t next_client = VALUE_OR_DEFAULT(data, servers) + 1;
  for (int i = 0; i < data.component_size(); ++i) {
    const run::Component& written = data.component(i);
    const int64_t first_client = next_client;
    next_client += clients_of_component(data, i);
    if (script != nullptr && has_element(script->absent_component(), written.name())) continue;

    const auto component = std::make_shared<Component>();
    component->name = written.name();
    component->scenario = scenario_of_component(scenario, i);
    for (const NodeId client : whole.clients) {
      const int64_t id = number(client);
      if (id >= first_client && id < next_client) component->own_clients.push_back(client);
    }
    if (!is_shrunk && !component->own_clients.empty()) {
      component->minimum_ok = minimum_ok(component->scenario);
    }
    component->setup = make_setup(component->scenario);
    component->setup.patience = whole.patience;
    component->setup.servers = servers_of_component(written, whole);
    component->setup.clients = component->own_clients;
    for (const std::string& name : written.uses()) {
      for (const std::shared_ptr<Component>& used : made) {
        if (used->name != name) continue;
        add_users_as_clients(*component, *used);
        component->setup.components.push_back(used);
      }
    }
    made.push_back(component);
  }
  return {made.begin(), made.end()};
}

const Component* find_component(const Setup& setup, std::string_view name) {
  for (const auto& component : setup.components) {
    if (component->name == name) return component.get();
  }
  return nullptr;
}

}  // namespace seedbed
