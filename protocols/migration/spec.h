// Moves a live `primary_backup` store to `raft`, or to another `primary_backup`.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::migration {

ProtocolSpec spec();

}  // namespace seedbed::migration
