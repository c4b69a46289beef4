// ProgressChecker: once the faults are over, the system must serve its clients again.
//
// Every client that is still there must have an operation, invoked after the `heal` event, that
// is answered within the bound of virtual time. An answer is the outcome ok, or a refusal that the
// specification requires (Response::refused). A client that asked in vain until the bound was over
// is a liveness failure, which is not a violation: nothing wrong was said, only too little. So is
// one that asked before the `heal` event and still waits when the bound is over. A client that
// stopped asking earlier without an answer leaves the check inconclusive. A client that has had
// nothing to ask gets at least a quarter of the bound from its first invocation.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/check/checker.h"
#include "sim/core/hash_map.h"

namespace seedbed {

class ProgressChecker final : public Checker {
 public:
  // `clients`: who must be served. `bound`: from healing to the first answer.
  ProgressChecker(std::string name, std::vector<NodeId> clients, Duration bound);

  EventKinds interests() const override {
    return EventKinds(EventKind::kHeal, EventKind::kOutside, EventKind::kInvoke, EventKind::kReturn)
        .with(EventKind::kEnd)
        .with(EventKind::kCrash);
  }
  void on_event(const TraceEvent& event) override;
  void finish() override;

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
  };

  void follow_before(const TraceEvent& event);
  void conclude_waiting(NodeId client, const Asked& asked);
  void conclude_unserved(NodeId client, const Waiting& waiting);

  HashMap<NodeId, Waiting> clients_;
  Duration bound_;
  bool healed_ = false;
  Time healed_at_{};
  Time ended_at_{};
  bool ended_idle_ = false;     // nothing could have happened any more
  EventIndex last_ = kNoEvent;  // that was seen
};

}  // namespace seedbed
