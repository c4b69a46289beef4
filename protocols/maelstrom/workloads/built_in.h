// The node of a scenario without a command: the simplest that is right. It keeps the whole state
// under one key of lin-kv, and replaces it by cas. It shows what a workload's messages look like.
#pragma once

#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {

// Blocks for good. The workload must have a `serve`.
void run_built_in_node(Endpoint& node, const Kind& kind);

}  // namespace seedbed::maelstrom
