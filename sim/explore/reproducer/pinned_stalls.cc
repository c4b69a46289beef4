#include "sim/explore/reproducer/pinned_stalls.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/stall_event.h"
#include "sim/os/supervisor/stalls/stall_experiment.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

using guest::StallExperiment;
using ChoiceLines = std::vector<run::ChosenFault>;

struct PinnableChoice {
  run::ChosenFault line;
  std::vector<std::string> scopes;  // of the pins that may replace it
};

bool is_line_of_stall(const run::ChosenFault& line) { return line.site() == kStallEvent; }

// Runs in a worker. Each choice that has had an effect gets a row with its position in the script,
// and then one for each of its pins.
std::string rows_of_pins(Runner& runner, const Reproducer& failure) {
  StallExperiment experiment({});
  experiment.list_pins();
  Scenario watched = failure.scenario;
  own_inputs(watched).stall_experiment = &experiment;
  if (!shows(runner.run(watched, failure.seed, {.script = &failure.script}), failure)) return "";
  std::string rows;
  for (int position = 0; position < failure.script.choice_size(); ++position) {
    const run::ChosenFault& line = failure.script.choice(position);
    const size_t point = line.scope().find(' ') + 1;  // it follows the node
    const auto pins = experiment.pins().find({line.scope().substr(point), line.ordinal()});
    const bool has_stalled = pins != experiment.pins().end();
    if (has_stalled || !is_line_of_stall(line)) rows += fmt::format("{}\n", position);
    if (!has_stalled) continue;
    for (const std::string& pin : pins->second)
      rows += fmt::format("{}{}{}\n", position, line.scope().substr(0, point), pin);
  }
  return rows;
}

// Leaves out the ambushes that have reached no site, which are most.
std::vector<PinnableChoice> effective_choices(Shrinker& shrinker) {
  std::istringstream rows(shrinker.run_in_worker(
      [&](Runner& runner) { return rows_of_pins(runner, shrinker.best()); }));
  std::vector<PinnableChoice> choices;
  int position = 0;
  for (std::string scope; rows >> position && std::getline(rows, scope);) {
    if (scope.empty()) {
      choices.push_back({shrinker.best().script.choice(position), {}});
    } else {
      choices.back().scopes.push_back(scope);
    }
  }
  return choices;
}

class StallPinner {
 public:
  StallPinner(Shrinker& shrinker, std::vector<PinnableChoice> choices)
      : shrinker_(shrinker), open_(std::move(choices)) {
    for (const PinnableChoice& choice : open_) {
      if (is_line_of_stall(choice.line)) length_us_ = std::max(length_us_, choice.line.value());
    }
  }

  void pin(LastChoice last) {
    const auto has_pins = [](const PinnableChoice& choice) { return !choice.scopes.empty(); };
    while (std::ranges::any_of(open_, has_pins) && pins_ < StallExperiment::kMaxPins &&
           !shrinker_.out_of_time()) {
      shrinker_.say("stalls in Java");
      if (std::exchange(last, LastChoice::kUnknown) != LastChoice::kNeeded) drop_late_choices();
      if (!settle_last_choice()) return;
    }
  }

 private:
  // The script gets the first `count` open choices, the settled ones, and `more`.
  ShrinkEdit with_choices(size_t count, ChoiceLines more = {}) const {
    return {[this, count, more = std::move(more)](Reproducer& r) {
      r.script.clear_choice();
      for (size_t i = 0; i < count; ++i) *r.script.add_choice() = open_[i].line;
      r.script.mutable_choice()->Add(settled_.begin(), settled_.end());
      r.script.mutable_choice()->Add(more.begin(), more.end());
    }};
  }

  // Bisects. The run is known to pass without any open choice.
  void drop_late_choices() {
    for (size_t too_few = 0;;) {
      std::vector<size_t> counts{too_few};
      std::vector<ShrinkEdit> edits;
      while (counts.back() + 1 < open_.size()) {
        counts.push_back((counts.back() + open_.size()) / 2);
        edits.push_back(with_choices(counts.back()));
      }
      const std::optional<size_t> made = shrinker_.try_first(edits);
      if (!made) return;
      too_few = counts[*made];
      open_.resize(counts[*made + 1]);
    }
  }

  // Which visit the original stall has held is unknown, so the pin holds all of them. It is as long
  // as the longest stall, because the other threads have more to do once their stalls are gone.
  ChoiceLines lines_of_pin(const std::string& scope) const {
    ChoiceLines lines(StallExperiment::kMaxVisitsOfPin);
    for (uint64_t visit = 0; run::ChosenFault & line : lines) {
      line.set_site(std::string(kStallEvent));
      line.set_scope(scope);
      line.set_ordinal(++visit);
      line.set_value(length_us_);
    }
    return lines;
  }

  // Returns true if the other open choices remain to be tried.
  bool settle_last_choice() {
    const PinnableChoice last = std::move(open_.back());
    open_.pop_back();
    std::vector<ShrinkEdit> edits;
    for (const std::string& scope : last.scopes) {
      if (is_settled(scope)) return false;
      edits.push_back(with_choices(0, lines_of_pin(scope)));
    }
    edits.push_back(with_choices(0, {last.line}));
    if (shrinker_.try_first(edits)) return false;
    if (last.scopes.empty()) {
      settled_.push_back(last.line);
      return true;
    }
    edits.clear();
    for (const std::string& scope : last.scopes)
      edits.push_back(with_choices(open_.size(), lines_of_pin(scope)));
    const std::optional<size_t> made = shrinker_.try_first(edits);
    if (!made) return false;
    ++pins_;
    for (const run::ChosenFault& line : shrinker_.best().script.choice()) {
      if (line.scope() == last.scopes[*made]) settled_.push_back(line);
    }
    return true;
  }

  bool is_settled(const std::string& scope) const {
    return std::ranges::any_of(settled_, [&](const auto& line) { return line.scope() == scope; });
  }

  Shrinker& shrinker_;
  std::vector<PinnableChoice> open_;  // in order of time
  ChoiceLines settled_;               // pins, and needed choices that have none
  size_t pins_ = 0;
  uint64_t length_us_ = 1;
};

}  // namespace

bool has_java_ambushes(const run::Script& script) {
  return std::ranges::any_of(script.choice(), [](const run::ChosenFault& line) {
    return is_line_of_stall(line) && line.scope().find(" in Java after ") != std::string::npos;
  });
}

void pin_java_stalls(Shrinker& shrinker, LastChoice last) {
  const auto& choices = shrinker.best().script.choice();
  const auto is_pin = [](const run::ChosenFault& line) {
    return line.scope().find(" in Java at ") != std::string::npos;
  };
  if (choices.size() < 2 || std::ranges::none_of(choices, is_line_of_stall) ||
      std::ranges::any_of(choices, is_pin) || shrinker.out_of_time())
    return;
  StallPinner(shrinker, effective_choices(shrinker)).pin(last);
}

}  // namespace seedbed
