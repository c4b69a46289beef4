// Places: the role of each server. The orchestrators come first, then the services in the order in
// which they are listed, then the external provider, if there is one.
//
//   const Places places = places_of(servers, 1, {"airline", "hotel"});
//   places.services.at("hotel")                                          // n3
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/core/ids.h"

namespace seedbed::saga {

struct Places {
  std::vector<NodeId> orchestrators;
  std::map<std::string, NodeId> services;  // by name
  NodeId provider = kWorld;                // the payment provider; kWorld if there is none
  bool complete = true;  // false if the run lacks a required server; then no saga can finish

  bool is_orchestrator(NodeId node) const {
    return std::find(orchestrators.begin(), orchestrators.end(), node) != orchestrators.end();
  }
  // Returns the name of the service on `node`, or an empty string if there is none.
  std::string service_at(NodeId node) const {
    for (const auto& [service, place] : services) {
      if (place == node) return service;
    }
    return {};
  }
};

// Assigns the roles to `servers`. The role of a missing server is mapped to another server, which
// ignores its messages.
inline Places places_of(const std::vector<NodeId>& servers, int32_t orchestrators,
                        const std::vector<std::string>& names) {
  Places places;
  const auto first = static_cast<uint32_t>(orchestrators) + 1;
  for (const NodeId server : servers) {
    if (number(server) < first) places.orchestrators.push_back(server);
  }
  for (uint32_t i = 0; i < names.size(); ++i) {
    const NodeId node{first + i};
    const bool present = std::find(servers.begin(), servers.end(), node) != servers.end();
    places.complete = places.complete && present;
    const bool replaced = !present && !places.orchestrators.empty();
    places.services[names[i]] = replaced ? places.orchestrators.front() : node;
  }
  if (places.orchestrators.empty()) {
    places.complete = false;
    places.orchestrators.push_back(places.services.at(names.back()));
  }
  return places;
}

}  // namespace seedbed::saga
