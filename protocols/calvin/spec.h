// Calvin's ProtocolSpec: its options, processes, checks and mutants.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::calvin {

ProtocolSpec spec();

}  // namespace seedbed::calvin
