// Business: turns your own saga and its services' actions into a protocol that the testbed runs
// with faults and checks.
//
//   Business trips{.name = "trips", .summary = "a seat, a room, and the money for both"};
//   trips.saga = Definition("trip")
//                    .compensatable("seat", {.by = "airline"})
//                    .pivot("pay", {.by = "bank", .after = {"seat"}});
//   trips.actions["seat"] = {.perform = take_seat, .undo = give_back};
//   trips.actions["pay"] = {.perform = pay};
//   const std::vector<ProtocolSpec> protocols{spec_of(trips)};       // for run_command_line()
//
// An action changes rows of its service, or refuses. It need not handle duplicates or crashes. A
// row is a number, relative to its initial value. An amount that leaves one row must be added to
// another row of the same kind ("seats/free", "seats/c7.12"), so that each kind sums to zero. A row
// whose name ends in a saga's name (Request::work) belongs to that saga, and must not be negative.
//
// Clients use the workload "purchases": order_of(request) returns the item, customer and quantity.
//
// Servers: first `options.orchestrators` orchestrators, then the services in the order of their
// first steps. The options are those of the protocol `saga` (saga.proto).
#pragma once

#include <string>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/shop/business.h"
#include "protocols/parts/shop/definition.h"
#include "protocols/parts/shop/order.h"
#include "sim/run/protocol.h"

namespace seedbed::saga {

struct Business {
  std::string name;
  std::string summary;
  Definition saga = {};
  services::Actions actions = {};  // each step's action and compensation, by step name
  services::Rows stock = {};       // initial values of the rows that can be used up
};

// Throws ConfigError if the saga is invalid, or a step's action is missing or does not fit its
// kind.
ProtocolSpec spec_of(Business business);

}  // namespace seedbed::saga
