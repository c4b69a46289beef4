// A linearizable key-value store over several Raft groups, resharded under load.
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::sharding {

ProtocolSpec spec();

}  // namespace seedbed::sharding
