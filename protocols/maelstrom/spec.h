// The ProtocolSpec for nodes that are programs in any language and speak Maelstrom's protocol
// (README.md).
#pragma once

#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

ProtocolSpec spec();

}  // namespace seedbed::maelstrom
