// Registers choreographed sagas with the testbed.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::choreography {

ProtocolSpec spec();

}  // namespace seedbed::choreography
