// The ProtocolSpec of dynamo, a leaderless key-value store after Amazon's Dynamo of 2007.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::dynamo {

ProtocolSpec spec();

}  // namespace seedbed::dynamo
