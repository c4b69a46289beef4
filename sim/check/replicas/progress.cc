#include "sim/check/replicas/progress.h"

#include <fmt/format.h>

#include "sim/check/text.h"
#include "sim/core/limits.h"
#include "sim/history/history.h"
#include "sim/history/operation.h"

namespace seedbed {
namespace {

constexpr size_t kFactsPerClient = 6;

std::string seconds(Duration duration) {
  return fmt::format("{}.{:03} s", duration.count() / 1'000'000'000,
                     duration.count() / 1'000'000 % 1000);
}

bool is_answer(const TraceEvent& returned) {
  if (outcome_from(returned.value) == Outcome::kOk) return true;
  return returned.payload != nullptr && response_from(returned).is_answer();
}

}  // namespace

ProgressChecker::ProgressChecker(std::string name, std::vector<NodeId> clients, Duration bound)
    : Checker(std::move(name)), bound_(bound) {
  for (const NodeId client : clients) clients_.try_emplace(client);
}

void ProgressChecker::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kHeal) {
    healed_ = true;
    healed_at_ = event.time;
  }
  last_ = event.index;
  if (event.kind == EventKind::kEnd) {
    ended_at_ = event.time;
    ended_idle_ = event.value == static_cast<uint64_t>(RunEnd::kIdle);
  }
  follow_before(event);
  if (!healed_) return;
  if (event.kind == EventKind::kOutside && clients_.erase(event.node)) {
    evaluated();  // no server can serve this client
  }
  const auto client = clients_.find(event.node);
  if (client == clients_.end()) return;
  Waiting& waiting = client->second;
  if (event.kind == EventKind::kInvoke) {
    waiting.invocations[event.id] = event.time;
    if (waiting.facts.size() < kFactsPerClient) {
      waiting.facts.push_back(fact(event, fmt::format("asked for {}", with_article(event.name))));
    }
  } else if (event.kind == EventKind::kReturn && waiting.invocations.erase(event.id) != 0) {
    const Outcome outcome = outcome_from(event.value);
    // A server that uses a component may have nothing to ask until the bound is nearly over.
    const Duration least = bound_ / 4;
    const Time first_asked = waiting.facts.front().time;
    const bool was_idle = first_asked - waiting.last_return > least;
    const Time due = std::max(healed_at_ + bound_, was_idle ? first_asked + least : kStart);
    waiting.last_return = event.time;
    if (is_answer(event)) {
      evaluated();
      waiting.served = waiting.served || event.time <= due;
    }
    if (waiting.facts.size() < kFactsPerClient) {
      waiting.facts.push_back(
          fact(event, fmt::format("the {} ended {}", event.name, to_string(outcome))));
    }
  }
}

// A client that crashed no longer waits for its pending operation.
void ProgressChecker::follow_before(const TraceEvent& event) {
  const auto client = clients_.find(event.node);
  if (client == clients_.end()) return;
  Asked& before = client->second.before;
  if (event.kind == EventKind::kInvoke) {
    before.event = healed_ ? kNoEvent : event.index;
    before.id = event.id;
    before.time = event.time;
    before.function = event.name;
  } else if (event.kind == EventKind::kCrash ||
             (event.kind == EventKind::kReturn && event.id == before.id)) {
    if (before.event != kNoEvent) client->second.last_return = event.time;
    before.event = kNoEvent;
  }
}

void ProgressChecker::conclude_waiting(NodeId client, const Asked& asked) {
  const Fact fact{.event = asked.event,
                  .time = asked.time,
                  .node = client,
                  .text = fmt::format("asked for {}", with_article(asked.function))};
  conclude(CheckStatus::kLiveness,
           fmt::format("c{} still had no answer {} after the faults were over", number(client),
                       seconds(bound_)),
           {fact}, last_,
           {.actual = fmt::format("{} has no answer", with_article(asked.function)),
            .expected = fmt::format("an answer within {} after the faults (limits.progress_ms)",
                                    seconds(bound_))});
}

void ProgressChecker::conclude_unserved(NodeId client, const Waiting& waiting) {
  const bool still_waits = !waiting.invocations.empty();
  const Time asked_until = still_waits ? ended_at_ : waiting.last_return;
  const bool waits_for_ever = still_waits && ended_idle_;
  if (asked_until < healed_at_ + bound_ && !waits_for_ever) {
    return conclude(CheckStatus::kInconclusive,
                    fmt::format("c{} got no answer after the faults were over, but asked for only "
                                "{} of the {} that the system may take",
                                number(client), seconds(asked_until - healed_at_), seconds(bound_)),
                    waiting.facts, waiting.facts.back().event);
  }
  conclude(
      CheckStatus::kLiveness,
      fmt::format("c{} got no operation done within {} after the faults were over", number(client),
                  seconds(bound_)),
      waiting.facts, waiting.facts.back().event,
      {.actual = "no operation ended ok",
       .expected = fmt::format("one that does, within {} after the faults (limits.progress_ms)",
                               seconds(bound_))});
}

void ProgressChecker::finish() {
  if (!healed_) return;
  for (const auto* entry : clients_.in_order()) {
    const auto& [client, waiting] = *entry;
    if (waiting.before.event != kNoEvent && ended_at_ >= healed_at_ + bound_) {
      conclude_waiting(client, waiting.before);
    } else if (!waiting.served && !waiting.facts.empty()) {
      conclude_unserved(client, waiting);
    }
  }
}

}  // namespace seedbed
