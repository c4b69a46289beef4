// What is in messages and writes, in a few words, for people who read reports.
#pragma once

#include <string>

#include "protocols/services/store.h"
#include "sim/core/event.h"

namespace seedbed::services {

// Of a `send` event, or of a `durable` one; empty: its name is enough.
std::string content(const TraceEvent& event);

// "c7.12/charge done, outbox #4 c7.12/charge/done": all but its rows.
std::string in_words(const Transaction& transaction);

}  // namespace seedbed::services
