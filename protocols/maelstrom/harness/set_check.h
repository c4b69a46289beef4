// The checker of broadcast and g-set, with the results of Jepsen's set-full.
//
// An element is known once its addition, or a read that has it, completes. It is stable if a read
// that has it began after the last read that lacks it. Its stable latency runs from when it was
// known to when that last read began. It is lost if it was known before a final read, or the last
// read of all, began without it.
#pragma once

#include "protocols/maelstrom/harness/workload.h"

namespace seedbed::maelstrom::harness {

// Every operation but "read" adds an element. The elements are 0, 1, 2 and so on, in the order of
// their invocations.
Analysis check_set(const Ops& ops);

}  // namespace seedbed::maelstrom::harness
