// Preview: the events around an action, which the page shows while the server makes the whole run.
//
//   const Preview preview(runner, run, edit, stretches.checkpoint_before(kept));
//   if (preview.shows_action()) send(preview.trace());
//
// Its run stops shortly after the action, has no checkers, logs no choices, and records little of
// its past. Nothing that is judged or saved comes from a preview.
#pragma once

#include <string>

#include "sim/play/actions.h"

namespace seedbed::play {

class Preview {
 public:
  // Blocks. `edit` must change nothing of `run` up to the event `checkpoint`, nor its planted bug.
  // `run` must outlive this object.
  Preview(Runner& runner, const PlayedRun& run, const Edit& edit, EventIndex checkpoint);
  Preview(const Preview&) = delete;
  Preview& operator=(const Preview&) = delete;

  // False if the action has not fired, or if the run has ended by itself.
  bool shows_action() const { return shows_action_; }
  EventIndex last_event() const { return last_event_; }
  Time end() const { return end_; }
  // Both are as RunStretches::stretch_of_branch() needs them.
  const ReportInput& input() const { return input_; }
  const std::string& trace() const { return trace_; }

 private:
  std::string trace_;
  EventLog log_;
  ReportInput input_;
  EventIndex last_event_ = kNoEvent;
  Time end_{};
  bool shows_action_ = false;
};

}  // namespace seedbed::play
