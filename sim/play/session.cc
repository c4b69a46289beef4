#include "sim/play/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/history/printable.h"
#include "sim/play/play_state.h"
#include "sim/play/request_fields.h"
#include "sim/report/page/document.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"

namespace seedbed::play {
namespace {

constexpr uint64_t kStretchEvents = 1000;
constexpr size_t kMaxUndos = 200;

Json tour_json(const RehearsedTour& tour, size_t position) {
  Json steps = Json::array();
  for (const RehearsedStep& step : tour.steps) {
    steps.push_back({{"say", step.say},
                     {"press", step.press},
                     {"node", step.node},
                     {"request", step.request},
                     {"time_us", page_microseconds(step.time)}});
  }
  return {{"title", tour.title}, {"steps", std::move(steps)}, {"position", position}};
}

bool is_step(const Json& action) { return text_field(action, "kind") == "step"; }

}  // namespace

Session::Session(Runner& runner, Opening opening, Host host)
    : runner_(runner), host_(std::move(host)) {
  begin(std::move(opening));
}

void Session::begin(Opening opening) {
  auto run = std::make_unique<PlayedRun>(runner_, std::move(opening.reproducer), host_);
  puzzle_ = std::move(opening.puzzle);
  tour_ = std::move(opening.tour);
  next_puzzles_ = std::move(opening.next_puzzles);
  step_ = 0;
  undos_.clear();
  adopt(std::move(run));
}

void Session::open_next_puzzle(const std::string& name) {
  const auto has_name = [&](const Puzzle& puzzle) { return puzzle.name() == name; };
  if (!host_.open_puzzle || std::ranges::none_of(next_puzzles_, has_name))
    throw ConfigError("This run does not lead to that puzzle. Reload the page.");
  begin(host_.open_puzzle(name));
}

// The sentences of a tour hold for its own runs only, so each step has its run, whatever the page
// has done before.
Json Session::go_to_step(PagePosition position, const Json& action, Time shown) {
  if (!tour_) throw ConfigError("This run has no tour.");
  const auto step = static_cast<size_t>(integer_field(action, "step"));
  if (step >= tour_->steps.size()) throw ConfigError("The tour has no such step.");
  EventIndex kept = position.version == version_ ? position.after : kNoEvent;
  const bool has_same_run = step == step_ + 1 && tour_->steps[step_].press.empty();
  if (!has_same_run) kept = std::min(kept, apply({.reproducer = tour_->steps[step].reproducer}));
  step_ = step;
  Json update = update_after(std::min(kept, run_->last_event()));
  update["time_us"] = page_microseconds(std::min(shown, tour_->steps[step].time));
  return update;
}

Json Session::events(PagePosition position) {
  return update_after(position.version == version_ ? std::min(position.after, run_->last_event())
                                                   : kNoEvent);
}

Edit Session::edit_of(PagePosition position, const Json& action, Time shown) const {
  if (position.version != version_)
    throw ConfigError("Another page has changed the run. Reload this one.");
  const std::string kind = text_field(action, "kind");
  if (tour_) throw ConfigError("A tour takes only its own steps.");
  const bool is_undo = kind == "undo";
  if (is_undo && undos_.empty()) throw ConfigError("There is no action to undo.");
  if (puzzle_ && kind == "mutant") throw ConfigError("The planted bug of a puzzle is fixed.");
  if (puzzle_ && kind == "clients") throw ConfigError("The workload of a puzzle is fixed.");
  return is_undo ? undos_.back() : edit_for(action, *run_, shown);
}

Json Session::preview(PagePosition position, const Json& action, Time shown) {
  if (is_step(action)) return nullptr;
  const Edit edit = edit_of(position, action, shown);
  const Scenario& scenario = run_->wanted().scenario;
  // A program's past may differ, and repeating it would take about as long as the action.
  if (subject_of(scenario).has_processes) return nullptr;
  if (edit.reproducer.scenario.mutant != scenario.mutant ||
      edit.reproducer.script.clients_wait() != run_->wanted().script.clients_wait())
    return nullptr;
  const EventIndex kept = std::min(
      position.after, run_->last_event_before(std::min(edit.unchanged_before, edit.shown)));
  if (number(run_->last_event_before(edit.shown)) > number(kept) + kStretchEvents) return nullptr;
  const Preview preview(runner_, *run_, edit, stretches_->checkpoint_before(kept));
  if (!preview.shows_action()) return nullptr;
  Json update{{"play", previewed_state(edit, preview, kept)},
              {"kept", number(kept)},
              {"balances", Json::array()},
              {"time_us", page_microseconds(edit.shown)}};
  update["play"]["can_undo"] = text_field(action, "kind") != "undo" || undos_.size() > 1;
  const bool has_failed = update["play"]["failure_event"] != 0;
  update["run"] = stretches_->stretch_of_branch(
      preview.input(), preview.trace(),
      {.after = kept, .last = preview.last_event(), .has_verdict = has_failed});
  return masked(std::move(update));
}

Json Session::previewed_state(const Edit& edit, const Preview& preview, EventIndex kept) const {
  Json state = state_;
  state["version"] = version_ + 1;
  state["faults"] = play_faults(previewed_faults(*run_, edit, preview));
  state["end_us"] = page_microseconds(std::max(run_->result().end, preview.end()));
  state["last_event"] = std::max(number(run_->last_event()), number(preview.last_event()) + 1);
  const auto forget_unless_kept = [&](Json& event) {
    if (event > number(kept)) event = 0;
  };
  forget_unless_kept(state["failure_event"]);
  for (Json& check : state["broken_checks"]) forget_unless_kept(check["event"]);
  for (Json& request : state["requests"]) forget_unless_kept(request["answer_event"]);
  if (!puzzle_) return state;
  forget_unless_kept(state["puzzle"]["solved_event"]);
  for (Json& condition : state["puzzle"]["conditions"]) forget_unless_kept(condition["event"]);
  return state;
}

Json Session::act(PagePosition position, const Json& action, Time shown) {
  if (is_step(action)) return go_to_step(position, action, shown);
  const Edit edit = edit_of(position, action, shown);
  Edit undo{
      .reproducer = run_->wanted(), .unchanged_before = edit.unchanged_before, .shown = shown};
  const EventIndex unchanged = apply(edit);
  if (text_field(action, "kind") == "undo") {
    undos_.pop_back();
  } else {
    undos_.push_back(std::move(undo));
    if (undos_.size() > kMaxUndos) undos_.pop_front();
  }
  Json update = update_after(std::min(position.after, unchanged));
  update["time_us"] = page_microseconds(std::min(edit.shown, run_->result().end));
  return update;
}

EventIndex Session::apply(const Edit& edit) {
  auto next = std::make_unique<PlayedRun>(runner_, edit.reproducer, host_);
  const EventIndex unchanged = next->last_common_event(*run_);
  const Time parting = std::min(next->time_after(unchanged), run_->time_after(unchanged));
  if (parting < edit.unchanged_before) {
    throw ConfigError(
        fmt::format("That would change the past, from {} on. If you have edited a node's program, "
                    "start `play` again. `run --twice` shows whether a node is deterministic.",
                    seconds_text(parting)));
  }
  if (!edit.has_fired_in(next->input())) throw ConfigError(edit.expected->otherwise);
  adopt(std::move(next));
  return unchanged;
}

void Session::adopt(std::unique_ptr<PlayedRun> run) {
  stretches_ = std::make_unique<RunStretches>(run->input(), run->trace());
  run_ = std::move(run);
  state_ = play_state(*run_, puzzle_);
  state_["version"] = ++version_;
  state_["tour"] = nullptr;
  state_["next_puzzles"] = Json::array();
  for (const Puzzle& puzzle : next_puzzles_)
    state_["next_puzzles"].push_back({{"name", puzzle.name()}, {"title", puzzle.title()}});
}

Json Session::update_after(EventIndex kept) {
  const EventIndex last = std::min(EventIndex{number(kept) + kStretchEvents}, run_->last_event());
  const bool has_verdict = last >= failure_event(*run_).value_or(run_->last_event());
  Json update{{"play", state_}, {"kept", number(kept)}, {"time_us", nullptr}};
  update["play"]["can_undo"] = !undos_.empty();
  if (tour_) update["play"]["tour"] = tour_json(*tour_, step_);
  update["balances"] = run_->accounts().changes(kept, last);
  update["run"] = stretches_->stretch({.after = kept, .last = last, .has_verdict = has_verdict});
  return masked(std::move(update));
}

Json Session::masked(Json data) const {
  if (host_.mask_secrets) host_.mask_secrets(data);
  return data;
}

std::string Session::title() const { return printable(run_name(run_->result())); }

std::string Session::reproducer_text() const { return to_text(run_->recorded()); }

std::string Session::offline_page() const {
  TraceReader reader(run_->trace(), "the trace of the run");
  return page_html(masked(run_page(run_->input(), reader)));
}

}  // namespace seedbed::play
