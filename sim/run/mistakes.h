// Validation of a ProtocolSpec, with messages that say what to change.
//
//   for (const std::string& mistake : mistakes_in(spec)) ...
//     // make_client is not set: without clients nobody asks the protocol for anything
//
// parse_scenario() rejects a scenario whose protocol is invalid. The program's other protocols
// remain usable.
#pragma once

#include <string>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

// Returns one sentence per mistake; empty if the protocol is valid.
std::vector<std::string> mistakes_in(const ProtocolSpec& protocol);

}  // namespace seedbed
