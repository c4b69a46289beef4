// Spanner's transactions, records and messages in words, for reports.
#pragma once

#include <string>

#include "protocols/spanner/tablet.h"
#include "sim/core/event.h"

namespace seedbed::spanner {

// "T7.12" is the twelfth transaction of client 7.
std::string name_of(const locks::TxnId& id);
// "the prepare of T7.12 at 1204.518 ms"
std::string in_words(const Record& record);

// For ProtocolSpec, of an event without its component. Empty unless the event is spanner's own.
std::string content(const TraceEvent& event);
std::string caption(const TraceEvent& event);

}  // namespace seedbed::spanner
