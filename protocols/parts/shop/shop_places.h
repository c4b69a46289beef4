// The shop's servers: first the orchestrators, then the four services, then the payment provider.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/parts/shop/order.h"
#include "protocols/parts/shop/places.h"
#include "sim/core/ids.h"

namespace seedbed::saga {

inline Places places_of(const std::vector<NodeId>& servers, int32_t orchestrators) {
  const std::string provider = "provider";
  Places places = places_of(servers, orchestrators,
                            {std::string(kInventory), std::string(kPayment), std::string(kShipping),
                             std::string(kNotification), provider});
  places.provider = places.services.at(provider);
  places.services.erase(provider);
  return places;
}

}  // namespace seedbed::saga
