// The node that runs if a scenario has no command: the simplest correct one. It keeps its whole
// state under one key of lin-kv, and replaces it with cas. It shows what a workload's messages look
// like.
#pragma once

#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {

// Blocks forever. `kind.serve` must not be null.
void run_built_in_node(Endpoint& node, const Kind& kind);

}  // namespace seedbed::maelstrom
