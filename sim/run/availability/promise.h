// What a run holds its system to: the field `availability`, with each time that it omits derived
// from the run's network, disks and options.
//
//   const run::Availability promise = availability_of(setup);
#pragma once

#include "sim/run/protocol.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

// `setup` has a scenario. One that states latency_ms gets nothing derived.
run::Availability availability_of(const Setup& setup);

}  // namespace seedbed
