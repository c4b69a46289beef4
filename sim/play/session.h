// Session: the run that a user plays with, and the actions that can be undone.
//
//   Session session(runner, opening, host);
//   Json update = session.act(position, {{"kind", "crash"}, {"node", "n1"}}, kStart + 2s);
//
// An action edits the run's reproducer, and the session runs that again to its end. So the checks
// judge what the user will see, and the page needs only the events after the first difference.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "sim/play/actions.h"
#include "sim/play/host.h"
#include "sim/play/opening.h"
#include "sim/play/preview.h"
#include "sim/report/page/run_page.h"

namespace seedbed::play {

// The events that a page has.
struct PagePosition {
  int64_t version = 0;
  EventIndex after = kNoEvent;
};

class Session {
 public:
  // Blocks. `runner` must outlive the session.
  Session(Runner& runner, Opening opening, Host host);

  // All three return an `Update` of web/src/play/requests.ts.
  Json events(PagePosition position);
  // Blocks. Throws as edit_for() does, and then leaves the run as it was.
  Json act(PagePosition position, const Json& action, Time shown);
  // Blocks. Returns the first events that act() would give, and changes nothing. Null if there is
  // no quick way to them. Throws as edit_for() does.
  Json preview(PagePosition position, const Json& action, Time shown);

  // Blocks. Goes on with one of the puzzles that the page offers next. Throws ConfigError.
  void open_next_puzzle(const std::string& name);

  std::string title() const;
  std::string reproducer_text() const;
  std::string offline_page() const;

 private:
  void begin(Opening opening);
  // Blocks. Changes to the run of that step of the tour.
  Json go_to_step(PagePosition position, const Json& action, Time shown);
  Edit edit_of(PagePosition position, const Json& action, Time shown) const;
  Json previewed_state(const Edit& edit, const Preview& preview, EventIndex kept) const;
  // Returns the last event that has not changed.
  EventIndex apply(const Edit& edit);
  void adopt(std::unique_ptr<PlayedRun> run);
  Json update_after(EventIndex kept);
  Json masked(Json data) const;

  Runner& runner_;
  const Host host_;
  std::optional<Puzzle> puzzle_;
  std::optional<RehearsedTour> tour_;
  size_t step_ = 0;  // of tour_
  std::vector<Puzzle> next_puzzles_;
  std::unique_ptr<PlayedRun> run_;
  std::unique_ptr<RunStretches> stretches_;  // of run_
  Json state_;                               // of run_
  std::deque<Edit> undos_;                   // the latest last
  int64_t version_ = 0;
};

}  // namespace seedbed::play
