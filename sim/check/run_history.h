// RunHistory: the history of client operations, shared by the checkers of a run. A checker has a
// private one until Checker::share gives it the run's, and uses both in the same way:
//
//   void share(const std::shared_ptr<RunHistory>& history) override { history_ = history; }
//   void on_event(const TraceEvent& event) override { history_->follow(event); }
//   void finish() override { for (const Entry& entry : history_->so_far().entries()) ... }
#pragma once

#include "sim/history/history.h"

namespace seedbed {

class RunHistory {
 public:
  // Every checker must pass each invocation and return here before reading the history. Repeating
  // the last event has no effect. Throws the exceptions of HistoryBuilder.
  void follow(const TraceEvent& event) {
    if (event.index == last_.index && event.kind == last_.kind && event.id == last_.id) return;
    last_ = {.index = event.index, .kind = event.kind, .id = event.id};
    builder_.on_event(event);
  }

  // Pending operations have the outcome info.
  const History& so_far() const { return builder_.so_far(); }
  // The entry that the last event, a return, has completed.
  const Entry& last_returned() const { return builder_.last_returned(); }

 private:
  struct Last {
    EventIndex index = kNoEvent;
    EventKind kind{};
    uint64_t id = 0;
  };

  HistoryBuilder builder_;
  Last last_;
};

}  // namespace seedbed
