// The bank's servers: first the orchestrators, then one branch on each remaining server. Accounts
// are spread over the branches.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/parts/shop/places.h"
#include "protocols/saga/bank/transfer.h"
#include "sim/core/ids.h"

namespace seedbed::saga {

inline Places places_of_bank(const std::vector<NodeId>& servers, int32_t orchestrators) {
  Places places;
  for (const NodeId server : servers) {
    if (number(server) <= static_cast<uint32_t>(orchestrators)) {
      places.orchestrators.push_back(server);
    } else {
      places.services[branch_name(places.services.size() + 1)] = server;
    }
  }
  places.complete = !places.orchestrators.empty() && !places.services.empty();
  // The role of a missing server is mapped to another server, which ignores its messages.
  if (places.orchestrators.empty()) places.orchestrators.push_back(servers.front());
  if (places.services.empty()) places.services[branch_name(1)] = servers.front();
  return places;
}

}  // namespace seedbed::saga
