// The names and summaries of all protocols, so that a program that links one of them, or none, can
// list the others.
#pragma once

#include <span>
#include <vector>

#include "sim/run/protocol.h"
#include "tools/cli/cli.h"

namespace seedbed {

// The protocols of this repository that are not among `linked`, in alphabetical order.
std::vector<ProtocolSummary> protocols_other_than(std::span<const ProtocolSpec> linked);

}  // namespace seedbed
