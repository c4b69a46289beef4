// Formats messages and probes for diagrams and traces.
#pragma once

#include <string>

#include "protocols/crdt/crdt.pb.h"
#include "sim/core/event.h"
#include "sim/history/operation.h"

namespace seedbed::crdt {

std::string caption(const TraceEvent& event);  // of a probe: "set:k1={"red"}"
std::string content(const TraceEvent& event);  // of a message: "add(set:k1,"red")"

Operation operation_of(const wire::Change::Request& request);
// Formats an operation: insert(text:k1,"sea " at 4)
std::string in_words(const wire::Change::Request& request);
std::string in_words(const Operation& change);

}  // namespace seedbed::crdt
