#include "sim/play/play_state.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/history/printable.h"
#include "sim/play/listed_requests.h"
#include "sim/play/notes.h"
#include "sim/play/puzzles.h"
#include "sim/report/page/columns.h"
#include "sim/report/sections.h"

namespace seedbed::play {
namespace {

EventIndex event_of(const CheckResult& check, const PlayedRun& run) {
  if (check.event == kNoEvent) return run.last_event();
  EventIndex event = check.event;
  for (const Fact& fact : check.facts) event = std::max(event, fact.event);
  return event;
}

Json moment_json(Time time) { return time == kNever ? Json() : Json(page_microseconds(time)); }

Json puzzle_json(const Puzzle& puzzle, const PlayedRun& run) {
  EventIndex solved = kNoEvent;
  for (const CheckResult& check : run.result().checks) {
    if (check.name == puzzle.check() && to_string(check.status) == puzzle.status())
      solved = event_of(check, run);
  }
  const std::vector<EventIndex> met = conditions_met(puzzle, run);
  // A check may point to an earlier event than the one that completes the story.
  if (solved != kNoEvent && !met.empty() && std::ssize(met) == puzzle.condition_size())
    solved = std::max(solved, met.back());
  Json conditions = Json::array();
  for (const Condition& condition : puzzle.condition()) {
    const size_t position = conditions.size();
    conditions.push_back(
        {{"text", condition.text()}, {"event", position < met.size() ? number(met[position]) : 0}});
  }
  return {{"name", puzzle.name()},
          {"title", puzzle.title()},
          {"task", puzzle.task()},
          {"warm_up", puzzle.warm_up()},
          {"hints", std::vector<std::string>(puzzle.hint().begin(), puzzle.hint().end())},
          {"conditions", std::move(conditions)},
          {"explanation", puzzle.explanation()},
          {"solved_event", number(solved)}};
}

// The checks that have ended as the verdict says, by the events at which they broke.
std::multimap<EventIndex, const CheckResult*> broken_checks(const PlayedRun& run) {
  std::multimap<EventIndex, const CheckResult*> broken;
  const CheckResult* const deciding = deciding_check(run.result());
  if (deciding == nullptr || run.result().verdict == Verdict::kInconclusive) return broken;
  for (const CheckResult& check : run.result().checks) {
    if (check.status == deciding->status) broken.emplace(event_of(check, run), &check);
  }
  return broken;
}

Json broken_checks_json(const PlayedRun& run) {
  Json list = Json::array();
  for (const auto& [event, check] : broken_checks(run)) {
    list.push_back(
        {{"event", number(event)}, {"name", check->name}, {"message", printable(check->message)}});
  }
  return list;
}

}  // namespace

std::optional<EventIndex> failure_event(const PlayedRun& run) {
  const Verdict verdict = run.result().verdict;
  if (verdict == Verdict::kPass || verdict == Verdict::kInconclusive) return std::nullopt;
  const auto broken = broken_checks(run);
  return broken.empty() ? run.last_event() : broken.begin()->first;
}

Json play_faults(const std::vector<ListedFault>& faults) {
  Json list = Json::array();
  for (const ListedFault& fault : faults) {
    list.push_back({{"id", list.size()},
                    {"name", fault.name},
                    {"text", printable(fault.text)},
                    {"nodes", fault.nodes},
                    {"others", fault.others},
                    {"begin_us", moment_json(fault.begin)},
                    {"end_us", moment_json(fault.end)}});
  }
  return list;
}

Json play_state(const PlayedRun& run, const std::optional<Puzzle>& puzzle) {
  const Scenario& scenario = run.wanted().scenario;
  const std::vector<ListedFault> faults = listed_faults(run);
  Json state{{"faults_end_us", page_microseconds(run.end_of_faults())},
             {"end_us", page_microseconds(run.result().end)},
             {"last_event", number(run.last_event())},
             {"failure_event", number(failure_event(run).value_or(kNoEvent))},
             {"broken_checks", broken_checks_json(run)},
             {"faults", play_faults(faults)},
             {"requests", listed_requests(run)},
             {"request_choices", offered_requests(run)},
             {"accounts", run.accounts().listed()},
             {"clients_wait", run.wanted().script.clients_wait()},
             {"notes", Json::array()},
             {"mutant", scenario.mutant},
             {"mutants", Json::array()},
             {"puzzle", puzzle ? puzzle_json(*puzzle, run) : Json()}};
  for (const Note& note : notes_on(run, faults)) {
    state["notes"].push_back({{"begin_us", page_microseconds(note.begin)},
                              {"end_us", moment_json(note.end)},
                              {"text", note.text}});
  }
  if (puzzle) return state;
  for (const MutantSpec& mutant : scenario.protocol->mutants)
    state["mutants"].push_back({{"name", mutant.name}, {"wrong", mutant.wrong}});
  return state;
}

}  // namespace seedbed::play
