// Availability: once the faults are over, every replica that is up has recovered and answers the
// requests that reach it. It suits systems in which each replica serves on its own: their clients
// succeed elsewhere, so a replica that hangs or refuses to start does not show in the history.
//
//   AvailabilityChecker checker("Available", {
//       .is_ready = [](const TraceEvent& probe) { return payload_as<State>(probe) != nullptr; },
//       .request_number = [](const TraceEvent& message) -> uint64_t {
//         const auto* put = received_as<Put>(message);
//         return put == nullptr ? 0 : put->number();
//       }});
//
// Replicas that are down at the end, or outside of the core that was healed, are not judged.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/checker.h"

namespace seedbed {

struct Availability {
  using Predicate = std::function<bool(const TraceEvent& event)>;

  std::vector<NodeId> replicas;
  // Of a probe: its replica has recovered, and serves from now on.
  Predicate is_ready;
  // Of a message that a replica receives: its sender's number for the request, or 0 if it is none.
  // The replica owes an answer, unless it has received a higher number from that client before.
  std::function<uint64_t(const TraceEvent& event)> request_number;
  // Of a message that a replica sends: it answers such a request. Empty: any message does.
  Predicate is_answer = {};
  // How long recovery or an answer may take, counted from the healing at the earliest.
  Duration timeout = std::chrono::seconds(4);
  // Selects the types of probes, requests and answers (EventSink::needs). Empty: all types.
  std::function<bool(Topic topic)> needs = {};
};

// Evaluates starts and requests.
class AvailabilityChecker final : public Checker {
 public:
  AvailabilityChecker(std::string name, Availability availability);

  EventKinds interests() const override;
  bool needs(Topic topic) const override {
    return !availability_.needs || availability_.needs(topic);
  }
  void on_event(const TraceEvent& event) override;
  void finish() override;

 private:
  struct Replica {
    std::optional<Fact> recovering;  // its start, until it is ready
    bool ready = false;
    std::map<NodeId, Fact> unanswered;  // by client, the first request since the last answer
  };

  void follow(const TraceEvent& event, Replica& replica);
  void note_request(const TraceEvent& event, Replica& replica);
  bool is_overdue(const Fact& since) const;

  Availability availability_;
  std::map<NodeId, Replica> replicas_;
  std::map<std::pair<NodeId, NodeId>, uint64_t> highest_;  // number, by replica and client
  std::set<NodeId> outside_;
  std::optional<Time> healed_;
  Fact end_;
};

}  // namespace seedbed
