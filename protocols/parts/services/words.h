// Short descriptions of the services' messages and disk writes, for reports.
#pragma once

#include <string>

#include "protocols/parts/services/packed_store.h"
#include "sim/core/event.h"

namespace seedbed::services {

// Describes a `send` or `durable` event. Returns an empty string if the event's name suffices.
std::string content(const TraceEvent& event);

// Describes a transaction without its rows: "c7.12/charge done, outbox #4 c7.12/charge/done".
std::string in_words(const Transaction& transaction);

}  // namespace seedbed::services
