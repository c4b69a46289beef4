// The ProtocolSpec of the replicated data types.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::crdt {

ProtocolSpec spec();

}  // namespace seedbed::crdt
