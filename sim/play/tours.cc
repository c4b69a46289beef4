#include "sim/play/tours.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/play/actions.h"
#include "sim/play/listed_faults.h"
#include "sim/play/listed_requests.h"
#include "sim/play/puzzles.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/run/simulation.h"
#include "sim/run/text_error.h"

namespace seedbed::play {
namespace {

constexpr int kMaxSteps = 100;

struct Button {
  std::string_view label;
  std::string_view kind;        // of its action
  std::string_view fault = {};  // that it ends
};

constexpr Button kButtons[] = {{"Request", "request"},  {"Time out", "timeout"},
                               {"Crash", "crash"},      {"Restart", "end", "crash"},
                               {"Pause node", "pause"}, {"Resume", "end", "pause"},
                               {"Isolate", "cut"},      {"Heal", "end", "partition"}};

void require(bool holds, const std::string& otherwise) {
  if (!holds) throw ConfigError(otherwise);
}

const Button& button_of(const TourStep& step) {
  std::vector<std::string> labels;
  for (const Button& button : kButtons) {
    if (button.label == step.press()) return button;
    labels.emplace_back(button.label);
  }
  throw ConfigError(
      fmt::format("a tour has no button '{}'; it has {}", step.press(), join_with(labels, ", ")));
}

// Takes the steps of a tour as a student would.
class Rehearsal {
 public:
  Rehearsal(Runner& runner, const Reproducer& first)
      : runner_(runner), run_(std::make_unique<PlayedRun>(runner, first, Host())) {}

  void go_to(const std::string& time) {
    if (time.empty()) return;
    const std::optional<Duration> since_start = duration_from_words(time);
    require(since_start.has_value(), fmt::format("'{}' is not a time, as in 4.2s or 80ms", time));
    const Time wanted = kStart + since_start.value_or(Duration());
    require(wanted >= now_, fmt::format("the tour has passed {} already", time));
    require(wanted <= run_->result().end,
            fmt::format("the run ends at {}, before {}", seconds_text(run_->result().end), time));
    now_ = wanted;
  }

  RehearsedStep take(const TourStep& step) {
    require(!step.say().empty(), "a step needs a sentence in `say`");
    require(step.press().empty() == step.node().empty(), "`press` and `node` need each other");
    require((step.press() == "Request") != step.request().empty(),
            "the button Request and `request` need each other");
    RehearsedStep rehearsed{.say = step.say(),
                            .press = step.press(),
                            .node = step.node(),
                            .reproducer = run_->wanted(),
                            .time = now_};
    if (!step.request().empty()) rehearsed.request = choice_of(step)["text"];
    if (!step.press().empty()) press(step);
    go_to(step.until());
    return rehearsed;
  }

 private:
  void press(const TourStep& step) {
    const Edit edit = edit_for(action_of(step), *run_, now_);
    run_ = std::make_unique<PlayedRun>(runner_, edit.reproducer, Host());
    if (edit.expected) require(edit.has_fired_in(run_->input()), edit.expected->otherwise);
    now_ = edit.shown;
  }

  Json action_of(const TourStep& step) const {
    const Button& button = button_of(step);
    Json action{{"kind", button.kind}, {"node", step.node()}};
    std::vector<std::string> others;
    for (const NodeId server : make_setup(run_->wanted().scenario).servers)
      others.emplace_back(node_name(run_->input(), server));
    require(std::erase(others, step.node()) > 0, step.node() + " is no server of this run");
    if (button.kind == "request") {
      action.update(choice_of(step));
    } else if (button.kind == "cut") {
      require(!others.empty(), "the only server cannot be isolated");
      action["nodes"] = Json::array({step.node()});
      action["others"] = others;
    } else if (button.kind == "end") {
      action["fault"] = fault_in_effect(button.fault, step.node());
    }
    return action;
  }

  Json choice_of(const TourStep& step) const {
    std::vector<std::string> names;
    for (const Json& choice : offered_requests(*run_)) {
      names.push_back(fmt::format("{} {}", choice["function"].get<std::string>(),
                                  choice["subject"].get<std::string>()));
      if (names.back() == step.request()) return choice;
    }
    throw ConfigError(fmt::format("the clients have no request '{}'; they have: {}", step.request(),
                                  names.empty() ? "none" : join_with(names, "; ")));
  }

  size_t fault_in_effect(std::string_view name, const std::string& node) const {
    const std::vector<ListedFault> faults = listed_faults(*run_);
    const auto found = std::ranges::find_if(faults, [&](const ListedFault& fault) {
      return fault.name == name && fault.is_in_effect(now_) &&
             std::ranges::count(fault.nodes, node) > 0;
    });
    require(found != faults.end(), fmt::format("no {} of {} is in effect", name, node));
    return static_cast<size_t>(found - faults.begin());
  }

  Runner& runner_;
  std::unique_ptr<PlayedRun> run_;
  Time now_ = kStart;
};

Opening first_run(Runner& runner, const TourFile& file, const TourLibrary& library,
                  const OpeningOptions& options) {
  const Tour& tour = file.tour();
  Scenario scenario;
  file.blame("scenario", -1, [&] { scenario = library.scenario(tour.scenario()); });
  if (!tour.mutant().empty())
    file.blame("mutant", -1, [&] { set_mutant(scenario, tour.mutant()); });
  // Settings may be valid only together.
  file.blame("set", 0, [&] {
    set_fields(scenario, std::vector<std::string>(tour.set().begin(), tour.set().end()));
  });
  Opening opening;
  file.blame("scenario", -1, [&] {
    opening = open_scenario(runner, scenario, std::max<uint64_t>(tour.seed(), 1), options);
  });
  return opening;
}

}  // namespace

TourFile::TourFile(std::string_view text, std::string place) : place_(std::move(place)) {
  FirstError error(place_);
  TextParser parser(error);
  parser.WriteLocationsTo(&locations_);
  if (!parser.ParseFromString(std::string(text), &tour_)) throw ConfigError(error.text);
  require(!tour_.title().empty() && !tour_.scenario().empty() && !tour_.step().empty(),
          place_ + ":1: a tour needs a title, a scenario and a step");
  require(tour_.step_size() <= kMaxSteps,
          fmt::format("{}:1: a tour can have {} steps", place_, kMaxSteps));
  blame("step", tour_.step_size() - 1, [&] {
    const TourStep& last = *tour_.step().rbegin();
    require(last.press().empty() && last.until().empty(),
            "the last step ends the tour, so it has no `press` and no `until`");
  });
}

void TourFile::blame(const char* field, int index, const std::function<void()>& work) const {
  try {
    work();
  } catch (const ConfigError& error) {
    const auto* descriptor = Tour::descriptor()->FindFieldByName(field);
    int line = locations_.GetLocation(descriptor, index).line;
    // A list in brackets has one location for all its values.
    while (line < 0 && index > 0) line = locations_.GetLocation(descriptor, --index).line;
    throw ConfigError(fmt::format("{}:{}: {}", place_, std::max(line, 0) + 1, error.what()));
  }
}

Opening open_tour(Runner& runner, const TourFile& file, const TourLibrary& library,
                  OpeningOptions options) {
  const Tour& tour = file.tour();
  options.quiet_start = tour.quiet_start();
  Opening opening = first_run(runner, file, library, options);
  RehearsedTour rehearsed{.title = tour.title()};
  Rehearsal rehearsal(runner, opening.reproducer);
  file.blame("begin", -1, [&] { rehearsal.go_to(tour.begin()); });
  for (int i = 0; i < tour.step_size(); ++i)
    file.blame("step", i, [&] { rehearsed.steps.push_back(rehearsal.take(tour.step(i))); });
  for (int i = 0; i < tour.puzzle_size(); ++i) {
    file.blame("puzzle", i, [&] {
      opening.next_puzzles.push_back(
          find_puzzle(library.puzzles, tour.puzzle(i), "seedbed learn puzzles"));
    });
  }
  opening.tour = std::move(rehearsed);
  return opening;
}

}  // namespace seedbed::play
