// Finds the requests of real servers and their clients that concern a failure, with their replies.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/report/event_log.h"
#include "sim/report/logs/failure_subjects.h"

namespace seedbed {

// What EventLog keeps as the payload of the `send` of a program: the header of a TCP segment with
// bytes, a FIN or a reset. Empty for other messages.
std::string segment_header(const TraceEvent& send);

// The first transmission of a segment.
struct Transmission {
  const StoredEvent* send = nullptr;
  const StoredEvent* arrival = nullptr;  // the first, also of a retransmission; null: none
};

// What the opener of a connection sent in one segment, and the replies. Apart from HTTP and Redis,
// those are what the other side sent before the next request.
struct TrafficExchange {
  Transmission request;  // its `send` is null if the other side spoke first
  std::vector<Transmission> replies;
  std::vector<const StoredEvent*> closings;  // each side's FIN or reset, if no reply preceded it
  bool names_subject = false;
  bool is_of_operation = false;  // the client of a cited operation sent it, while that lasted
  uint32_t injected_status = 0;  // that the opener got in place of the reply, or 0
};

struct Exchanges {
  std::vector<TrafficExchange> nearest;  // in the order of their beginnings
  size_t total = 0;                      // that concern the failure
};

// Selects the exchanges that name a subject, those of a cited operation's client while it lasted,
// and the COMMIT or ROLLBACK after either. Keeps the `limit` nearest to the operations.
Exchanges exchanges_about(std::span<const StoredEvent> events, const FailureSubjects& subjects,
                          size_t limit);

}  // namespace seedbed
