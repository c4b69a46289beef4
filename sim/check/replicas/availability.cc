#include "sim/check/replicas/availability.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/text.h"

namespace seedbed {

AvailabilityChecker::AvailabilityChecker(std::string name, Availability availability)
    : Checker(std::move(name)), availability_(std::move(availability)) {
  for (const NodeId replica : availability_.replicas) replicas_.try_emplace(replica);
}

EventKinds AvailabilityChecker::interests() const {
  return EventKinds(EventKind::kStart, EventKind::kCrash, EventKind::kProbe, EventKind::kSend,
                    EventKind::kReceive, EventKind::kHeal, EventKind::kOutside, EventKind::kEnd);
}

void AvailabilityChecker::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kHeal) {
    healed_ = event.time;
  } else if (event.kind == EventKind::kOutside) {
    outside_.insert(event.node);
  } else if (event.kind == EventKind::kEnd) {
    end_ = fact(event, "");
  } else if (const auto replica = replicas_.find(event.node); replica != replicas_.end()) {
    follow(event, replica->second);
  }
}

void AvailabilityChecker::follow(const TraceEvent& event, Replica& replica) {
  switch (event.kind) {
    case EventKind::kStart:
      evaluated();
      replica = {};
      replica.recovering = fact(event, "starts");
      break;
    case EventKind::kCrash: replica = {}; break;
    case EventKind::kProbe:
      if (replica.ready || !availability_.is_ready(event)) break;
      replica.ready = true;
      replica.recovering.reset();
      break;
    case EventKind::kReceive:
      if (replica.ready) note_request(event, replica);
      break;
    case EventKind::kSend:
      if (!replica.unanswered.contains(event.peer)) break;
      if (!availability_.is_answer || availability_.is_answer(event)) {
        replica.unanswered.erase(event.peer);
      }
      break;
    default: break;
  }
}

void AvailabilityChecker::note_request(const TraceEvent& event, Replica& replica) {
  const uint64_t request = availability_.request_number(event);
  if (request == 0) return;
  uint64_t& highest = highest_[{event.node, event.peer}];
  if (request < highest) return;
  highest = request;
  evaluated();
  replica.unanswered.try_emplace(event.peer, fact(event, "gets the request"));
}

bool AvailabilityChecker::is_overdue(const Fact& since) const {
  return healed_ && end_.time - std::max(since.time, *healed_) >= availability_.timeout;
}

void AvailabilityChecker::finish() {
  for (const auto& [node, replica] : replicas_) {
    if (outside_.contains(node)) continue;
    if (replica.recovering && is_overdue(*replica.recovering)) {
      return conclude(CheckStatus::kLiveness,
                      fmt::format("{} started at {}, and has not recovered by the end of the run",
                                  server_name(node), seconds(replica.recovering->time)),
                      {*replica.recovering}, end_.event,
                      {.actual = "it is up and serves nothing",
                       .expected = "it recovers from its disk and serves"});
    }
    for (const auto& [client, request] : replica.unanswered) {
      if (!is_overdue(request)) continue;
      return conclude(CheckStatus::kLiveness,
                      fmt::format("{} got a request from {} at {}, and has never answered it",
                                  server_name(node), client_name(client), seconds(request.time)),
                      {request}, end_.event,
                      {.actual = "no answer", .expected = "an answer once the faults are over"});
    }
  }
}

}  // namespace seedbed
