// Serializable transactions over Raft groups, ordered by hybrid logical clocks, as in CockroachDB.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::cockroach {

ProtocolSpec spec();

}  // namespace seedbed::cockroach
