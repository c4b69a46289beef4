// The components of a scenario: each is a protocol with its own options, servers, clients and
// history (docs/reference/components.md).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"

namespace seedbed {

inline constexpr int kMaxComponents = 64;

// One component in one run. It is never moved: `setup` points into `scenario`.
struct Component {
  std::string name;
  Scenario scenario;  // the component as a scenario of its own
  Setup setup;        // its `clients` include the servers of the components that use it
  std::vector<NodeId> own_clients;  // those that run its workload
  uint64_t minimum_ok = 0;          // of their operations
};

// The component at `index` as a scenario of its own, with the run's faults, limits and mutant.
Scenario scenario_of_component(const Scenario& whole, int index);

// The components that the script leaves in the run, in the order of the scenario. `whole` is the
// setup of all servers and clients.
std::vector<std::shared_ptr<const Component>> make_components(const Scenario& scenario,
                                                              const Setup& whole,
                                                              const run::Script* script);

// The component of that name in `setup.components`; null if it is absent.
const Component* find_component(const Setup& setup, std::string_view name);

// How many clients run the workload of the component at `index`.
int64_t clients_of_component(const run::Scenario& data, int index);

// The options of the component at `index`, as a message of its protocol's type.
std::shared_ptr<google::protobuf::Message> options_of_component(const Scenario& whole, int index);

// "left:ElectionSafety".
std::string qualified(std::string_view component, std::string_view name);

}  // namespace seedbed
