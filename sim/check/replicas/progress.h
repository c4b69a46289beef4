// ProgressChecker: once the faults are over, the system must serve its clients again.
//
// Every client that is still there must have an operation, invoked after the `heal` event, that
// is answered within the bound of virtual time. An answer is the outcome ok, or a refusal that the
// specification requires (Response::refused). A client that asked in vain until the bound was over
// is a liveness failure, which is not a violation: nothing wrong was said, only too little. So is
// one that asked before the `heal` event and still waits when the bound is over. A client that
// stopped asking earlier without an answer leaves the check inconclusive. A client that has had
// nothing to ask gets at least a quarter of the bound from its first invocation.
//
// With a patience, a later answer counts too if the client was waiting in a queue. That is so
// unless all clients went without an answer for longer than the patience, or the client starved:
// requests that came later than its own overtook it again and again.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/checker.h"
#include "sim/core/hash_map.h"

namespace seedbed {

class ProgressChecker final : public Checker {
 public:
  // `clients`: who must be served. `bound`: from healing to the first answer.
  ProgressChecker(std::string name, std::vector<NodeId> clients, Duration bound);
  // A `patience` of zero allows no queue.
  ProgressChecker(std::string name, const std::vector<NodeId>& clients, Duration bound,
                  Duration patience);

  EventKinds interests() const override {
    return EventKinds(EventKind::kHeal, EventKind::kOutside, EventKind::kInvoke, EventKind::kReturn)
        .with(EventKind::kEnd)
        .with(EventKind::kCrash);
  }
  void on_event(const TraceEvent& event) override;
  void finish() override;

  // What finish() holds against that client, if anything. Call it after the last event.
  std::optional<CheckResult> finding_about(NodeId client) const;

 private:
  struct Asked {
    uint64_t id = 0;
    EventIndex event = kNoEvent;  // kNoEvent: nothing
    Time time{};
    std::string function;
  };
  struct Waiting {
    Asked before;  // before healing, not yet returned
    bool served = false;
    std::vector<Fact> facts;               // what it asked after healing, and was told
    std::map<uint64_t, Time> invocations;  // after healing, not yet returned
    Time last_return{};                    // after healing
    // Requests that are made after this time overtake the client if they are answered first. It
    // moves on when the client asks after a pause, or is answered what it asked before the healing.
    Time in_queue_since{};
    uint64_t overtaken = 0;  // how many have done so
    Duration silence{};      // the longest time in which the client waited and nobody was answered
  };

  void follow_before(const TraceEvent& event);
  void follow_return(const TraceEvent& event, Waiting& waiting);
  void follow_queue(const TraceEvent& answer, Time asked_at);
  bool has_starved(const Waiting& waiting) const;
  std::string why_no_queue(const Waiting& waiting) const;
  std::string time_allowed() const;
  CheckResult finding_of_waiting(NodeId client, const Waiting& waiting) const;
  CheckResult finding_of_unserved(NodeId client, const Waiting& waiting) const;

  HashMap<NodeId, Waiting> clients_;
  std::set<NodeId> unanswered_;  // clients with no answer yet to a request made after the healing
  Duration bound_;
  Duration patience_{};
  Time last_answer_{};  // to any client; the healing, if that was later
  bool healed_ = false;
  Time healed_at_{};
  Time ended_at_{};
  bool ended_idle_ = false;     // nothing could have happened any more
  EventIndex last_ = kNoEvent;  // that was seen
};

}  // namespace seedbed
