#include "sim/play/notes.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/core/join.h"
#include "sim/fault/catalogue.h"
#include "sim/history/operation.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/run/plan/phases.h"
#include "sim/run/simulation.h"

namespace seedbed::play {
namespace {

constexpr Duration kShortestStall = 1s;

std::vector<std::string> lost_servers(const std::vector<ListedFault>& faults, Time time) {
  std::vector<std::string> lost;
  for (const ListedFault& fault : faults) {
    if (fault.planned != nullptr && fault.planned->for_good() && fault.begin <= time &&
        find_fault(fault.name)->kills)
      lost.insert(lost.end(), fault.nodes.begin(), fault.nodes.end());
  }
  return lost;
}

// Whether the system can do without those servers is a promise of its own: see Tolerance.
bool needs_any(const PlayedRun& run, const std::vector<std::string>& lost) {
  const Scenario& scenario = run.wanted().scenario;
  const Tolerance promised = scenario.protocol->survives(make_setup(scenario));
  const auto is_lost = [&](NodeId server) {
    return std::ranges::count(lost, node_name(run.input(), server)) > 0;
  };
  const auto is_exceeded = [&](const ServerBudget& budget) {
    return std::cmp_greater(std::ranges::count_if(budget.servers, is_lost), budget.servers_down);
  };
  return lost.size() > promised.servers_lost.value_or(promised.servers_down) ||
         std::ranges::any_of(promised.vital, is_lost) ||
         std::ranges::any_of(promised.budgets, is_exceeded);
}

void add_losses(const PlayedRun& run, const std::vector<ListedFault>& faults,
                std::vector<Note>& notes) {
  std::set<Time> begins;
  for (const ListedFault& fault : faults) begins.insert(fault.begin);
  std::vector<std::string> noted;
  for (const Time begin : begins) {
    const std::vector<std::string> lost = lost_servers(faults, begin);
    if (begin == kNever || lost == noted || !needs_any(run, lost)) continue;
    if (!noted.empty()) notes.back().end = begin;
    noted = lost;
    notes.push_back({begin, kNever,
                     fmt::format("{} will never come back, and this system does not promise to "
                                 "recover from that. Work that depends on {} may wait forever.",
                                 join_with(lost, " and "), lost.size() == 1 ? "it" : "them")});
  }
}

// Follows the servers that are crashed or paused, while they are more than `budget` allows.
void add_outages(const PlayedRun& run, const ServerBudget& budget, std::vector<Note>& notes) {
  std::set<NodeId> down;
  size_t noted = 0;  // the number in the note that is still open
  for (const StoredEvent& event : run.input().events) {
    if (!contains(budget.servers, event.node)) continue;
    if (event.kind == EventKind::kCrash || event.kind == EventKind::kPause) down.insert(event.node);
    if (event.kind == EventKind::kStart || event.kind == EventKind::kResume) down.erase(event.node);
    const size_t count = down.size() > budget.servers_down ? down.size() : 0;
    if (count == noted) continue;
    if (noted > 0) notes.back().end = event.time;
    noted = count;
    if (count == 0) continue;
    const size_t all = budget.servers.size();
    notes.push_back(
        {event.time, kNever,
         fmt::format("{} of {} servers {} down, and this system needs {} to make progress. Only "
                     "progress is excused: every other check still applies.",
                     count, all, count == 1 ? "is" : "are", all - budget.servers_down)});
  }
}

// A stall lasts from a request until the next success of any client.
void add_stalls(const PlayedRun& run, const std::vector<ListedFault>& faults,
                std::vector<Note>& notes) {
  Time since = kNever;
  const auto end_stall = [&](Time end) {
    if (since == kNever || end - since <= kShortestStall) return;
    const Time noticed = since + kShortestStall;
    if (std::ranges::none_of(faults, [&](const auto& one) { return one.is_in_effect(noticed); }))
      return;
    std::string text = fmt::format(
        "No request has succeeded since {}. That is no violation, because a system may wait while "
        "faults last.",
        seconds_text(since));
    if (!needs_any(run, lost_servers(faults, noticed))) {
      text += fmt::format(" It must answer within {} after they end at {}.",
                          seconds_text(progress_bound(run.wanted().scenario.data)),
                          seconds_text(run.end_of_faults()));
    }
    notes.push_back({noticed, end, std::move(text)});
  };
  size_t waiting = 0;
  for (const StoredEvent& event : run.input().events) {
    if (event.time >= run.end_of_faults()) break;
    if (number(event.node) <= run.input().servers) continue;
    if (event.kind == EventKind::kInvoke) {
      ++waiting;
      since = std::min(since, event.time);
    } else if (event.kind == EventKind::kReturn) {
      --waiting;
      if (outcome_from(event.value) != Outcome::kOk) continue;
      end_stall(event.time);
      since = waiting > 0 ? event.time : kNever;
    }
  }
  end_stall(std::min(run.end_of_faults(), run.result().end));
}

}  // namespace

std::vector<Note> notes_on(const PlayedRun& run, const std::vector<ListedFault>& faults) {
  std::vector<Note> notes;
  const Scenario& scenario = run.wanted().scenario;
  const Setup setup = make_setup(scenario, &run.wanted().script);
  Tolerance promised = scenario.protocol->survives(setup);
  if (promised.budgets.empty())
    promised.budgets.push_back({.servers = setup.servers, .servers_down = promised.servers_down});
  for (const ServerBudget& budget : promised.budgets) add_outages(run, budget, notes);
  add_losses(run, faults, notes);
  if (run.wanted().script.clients_wait() && run.wanted().script.request().empty()) {
    notes.push_back({kStart, run.end_of_faults(),
                     "The clients wait for you. Select a server, and press Request."});
  }
  // What a clock or a disk has done wrong can show at any later time.
  for (const BrokenAssumption& broken : run.result().broken_assumptions) {
    if (broken.assumption == Assumption::kServersUp) continue;
    notes.push_back(
        {broken.time, kNever,
         fmt::format("This system assumes that {}, and a fault at {} has broken that. The checks "
                     "that rely on it are excused from then on.",
                     meaning(broken.assumption), seconds_text(broken.time))});
  }
  add_stalls(run, faults, notes);
  return notes;
}

}  // namespace seedbed::play
