// The servers: first the bus, then the four services and the payment provider, then the monitor.
// The bus takes the orchestrator's place in protocols/parts/shop/shop_places.h.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/shop/shop_places.h"
#include "sim/core/ids.h"

namespace seedbed::choreography {

inline constexpr std::string_view kMonitor = "monitor";

inline NodeId bus_of(const saga::Places& places) { return places.orchestrators.front(); }

// Assigns the roles to `servers`. The monitor is listed among the services.
inline saga::Places places_of(const std::vector<NodeId>& servers) {
  constexpr NodeId kPlace{7};
  saga::Places places = saga::places_of(servers, 1);
  const bool present = std::find(servers.begin(), servers.end(), kPlace) != servers.end();
  places.complete = places.complete && present;
  places.services[std::string(kMonitor)] = present ? kPlace : bus_of(places);
  return places;
}

}  // namespace seedbed::choreography
