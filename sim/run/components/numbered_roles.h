// For protocols that give each server a role by its number: n1 coordinates, n2 keeps the stock.
#pragma once

#include <optional>

#include "sim/run/protocol.h"

namespace seedbed {

// Objects if the servers are not n1, n2 and so on without a gap, as those of a component may be.
inline std::optional<Objection> objection_to_numbers(const Setup& setup) {
  if (setup.servers.empty() || number(setup.servers.back()) == setup.servers.size()) {
    return std::nullopt;
  }
  return Objection{"server",
                   "the protocol assigns roles by the numbers of its servers: place it on servers "
                   "1, 2 and so on, without a gap"};
}

}  // namespace seedbed
