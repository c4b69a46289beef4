// The role of the clients that Seedbed supplies for an adapter or for declared HTTP operations.
#pragma once

#include <string>

#include "sim/run/scenario.pb.h"

namespace seedbed {

inline constexpr const char* kKitRole = "kit";
// What reports call a node of that role.
inline constexpr const char* kShownKitRole = "client";

inline std::string shown_name_of(const run::Role& role) {
  return role.client() && role.name() == kKitRole ? kShownKitRole : role.name();
}

}  // namespace seedbed
