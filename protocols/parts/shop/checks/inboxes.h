// Checks of the services' inboxes and outboxes against what the services send.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/parts/services/transaction.h"
#include "protocols/parts/shop/checks/disks.h"
#include "sim/check/checker.h"
#include "sim/core/event.h"

namespace seedbed::saga {

// SameAnswer: an inbox entry only moves forward (pending, done or refused, being undone, undone),
// and a repeated request is refused for the same reason. Evaluates transactions.
std::unique_ptr<Checker> make_same_answer(DisksPtr disks);

// AnswerLogged: the outcome that the log records for a step is the one in its service's durable
// inbox. Evaluates records.
std::unique_ptr<Checker> make_answer_logged(DisksPtr disks);

// What PublishedDurable must know of a message bus. All fields are null if there is none.
struct BusView {
  // The events that a service's `send` event publishes.
  std::function<std::vector<services::Event>(const TraceEvent& send)> published = nullptr;
  // The key of an event that the bus's `send` event delivers without having it on its disk; else
  // empty.
  std::function<std::string(const TraceEvent& send)> delivered_early = nullptr;
  // True for the topics of the messages that those two functions read.
  bool (*needs)(Topic topic) = nullptr;
};

// PublishedDurable: a service sends a request to the provider, or publishes an event, only after
// its outbox has held exactly that durably. The same holds for a bus. Evaluates transactions.
std::unique_ptr<Checker> make_published_durable(DisksPtr disks, BusView bus);

}  // namespace seedbed::saga
