// Registers orchestrated sagas with the testbed.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::saga {

ProtocolSpec spec();

}  // namespace seedbed::saga
