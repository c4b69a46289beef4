#include "protocols/crdt/checks/event_order.h"

#include <fmt/format.h>

#include <set>
#include <vector>

#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {
namespace {

// Describes the clock that `second` should have, given its true order relative to `first`.
std::string what_is_due(const HappenedBefore::Update& first, const HappenedBefore::Update& second) {
  if (!second.follows(first)) {
    return fmt::format(
        "concurrent with {}: no chain of messages leads from that update to this process",
        to_string(first.clock));
  }
  for (const auto& [process, count] : first.clock.entries()) {
    if (second.clock.of(process) >= count) continue;
    return fmt::format(
        "at least {} for {}, not {}: a message that the process received carried that count", count,
        to_string(process), second.clock.of(process));
  }
  return "greater than " + to_string(first.clock);
}

}  // namespace

void ClocksTellOrder::on_event(const TraceEvent& event) {
  order_->follow(event);
  if (payload_as<wire::Made>(event) == nullptr) return;
  const auto& updates = order_->updates();
  const HappenedBefore::Update& latest = updates.back();
  // A process's clocks increase, which is also checked. So it suffices to compare with three
  // updates of each process: the last that happened before the new one, the next, and the latest.
  std::set<size_t> positions;
  for (size_t process = 0; process < order_->by_process().size(); ++process) {
    const std::vector<size_t>& made = order_->by_process()[process];
    const size_t before = process < latest.past.size() ? latest.past[process] : 0;
    if (before > 0) positions.insert(made[before - 1]);
    if (before < made.size()) positions.insert({made[before], made.back()});
  }
  positions.erase(latest.position);
  for (const size_t position : positions) {
    if (!violated()) judge(updates[position], latest);
  }
}

void ClocksTellOrder::judge(const HappenedBefore::Update& first,
                            const HappenedBefore::Update& second) {
  evaluated();
  const bool before = second.follows(first);
  const clocks::Order expected = before ? clocks::Order::kBefore : clocks::Order::kConcurrent;
  if (compare(first.clock, second.clock) == expected) return;
  // The earlier clock may be the wrong one: it cannot have counted an event that was yet to come.
  const bool knows_future =
      first.fact.node != second.fact.node && first.clock.contains(second.clock);
  const HappenedBefore::Update& wrong = knows_future ? first : second;
  conclude(
      CheckStatus::kViolation,
      fmt::format("an update of n{} {} one of n{}, and their clocks {} and {} say otherwise",
                  number(first.fact.node), before ? "happened before" : "is concurrent with",
                  number(second.fact.node), to_string(first.clock), to_string(second.clock)),
      {first.fact, second.fact}, second.fact.event,
      {.actual =
           fmt::format("the clock of n{} is {}", number(wrong.fact.node), to_string(wrong.clock)),
       .expected = knows_future
                       ? fmt::format("less for n{}: it counts an event that had not happened yet",
                                     number(second.fact.node))
                       : what_is_due(first, second),
       .decided = wrong.fact});
}

void ConflictsAreReal::on_event(const TraceEvent& event) {
  order_->follow(event);
  // Updates count as evaluated, because a replica that receives only full states, or one update per
  // object, never compares clocks.
  if (payload_as<wire::Made>(event) != nullptr) evaluated();
  const auto* compared = payload_as<wire::Compared>(event);
  if (compared == nullptr) return;
  const auto* first = order_->find(dot_from(compared->known()));
  const auto* second = order_->find(dot_from(compared->arrived()));
  if (first == nullptr || second == nullptr) return;
  evaluated();
  if (first->position > second->position) std::swap(first, second);
  if (compared->conflict() != second->follows(*first)) return;
  const std::string said = compared->conflict() ? "concurrent" : "ordered";
  const std::string deed = fmt::format("treats the clocks {} and {} as {}", to_string(first->clock),
                                       to_string(second->clock), said);
  violate(
      event, fmt::format("n{} {}", number(event.node), deed),
      {first->fact, second->fact, fact(event, deed)},
      {.actual = said,
       .expected = compared->conflict() ? "ordered: the first update happened before the second"
                                        : "concurrent: neither update happened before the other",
       .decided = fact(event, deed)});
}

}  // namespace seedbed::crdt
