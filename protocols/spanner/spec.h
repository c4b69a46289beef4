// Externally consistent transactions over Raft groups, ordered by TrueTime, as in Spanner.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::spanner {

ProtocolSpec spec();

}  // namespace seedbed::spanner
