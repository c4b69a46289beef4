// Short descriptions of Raft's messages and disk writes, for reports.
#pragma once

#include <string>

#include "protocols/raft/core/types.h"
#include "protocols/raft/server/wal.h"
#include "sim/core/event.h"

namespace seedbed::raft {

// Describes a `send` or `durable` event. Returns an empty string if the event's name suffices.
std::string content(const TraceEvent& event);

// "entry 7 of t2: append k1 "c5.1"".
std::string in_words(const WalEntry& entry);

// The content of an entry, for the picture of the logs.
struct CommandText {
  std::string brief;  // k1=c5.1
  std::string full;   // put k1 "c5.1"
};
CommandText command_text(const Entry& entry);

}  // namespace seedbed::raft
