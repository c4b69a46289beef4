#include "sim/check/replicas/progress.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/text.h"
#include "sim/core/limits.h"
#include "sim/history/history.h"
#include "sim/history/operation.h"

namespace seedbed {
namespace {

constexpr size_t kFactsPerClient = 6;
// In a queue, each other client overtakes a waiting one at most once. Servers that pick at random
// let that happen more often, so the limit leaves room. It is a chosen value, not a proven bound.
constexpr uint64_t kRoundsOfStarvation = 6;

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
    : ProgressChecker(std::move(name), clients, bound, Duration::zero()) {}

ProgressChecker::ProgressChecker(std::string name, const std::vector<NodeId>& clients,
                                 Duration bound, Duration patience)
    : Checker(std::move(name)), bound_(bound), patience_(patience) {
  for (const NodeId client : clients) clients_.try_emplace(client);
  unanswered_.insert(clients.begin(), clients.end());
}

void ProgressChecker::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kHeal) {
    healed_ = true;
    healed_at_ = last_answer_ = event.time;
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
  if (event.kind == EventKind::kReturn) return follow_return(event, waiting);
  if (event.kind != EventKind::kInvoke) return;
  waiting.invocations[event.id] = event.time;
  if (waiting.facts.empty() && event.time - waiting.last_return > bound_ / 4)
    waiting.in_queue_since = event.time;
  if (waiting.facts.size() < kFactsPerClient)
    waiting.facts.push_back(fact(event, fmt::format("asked for {}", with_article(event.name))));
}

void ProgressChecker::follow_return(const TraceEvent& event, Waiting& waiting) {
  const auto invocation = waiting.invocations.extract(event.id);
  const bool answered = is_answer(event);
  const bool allows_queue = patience_ > Duration::zero();
  if (answered && allows_queue) follow_queue(event, invocation ? invocation.mapped() : kStart);
  if (!invocation) {  // it was invoked before the healing
    if (!answered) return;
    waiting.in_queue_since = event.time;
    waiting.overtaken = 0;
    return;
  }
  // A server that uses a component may have nothing to ask until the bound is nearly over.
  const Duration least = bound_ / 4;
  const Time first_asked = waiting.facts.front().time;
  const bool was_idle = first_asked - waiting.last_return > least;
  const Time due = std::max(healed_at_ + bound_, was_idle ? first_asked + least : kStart);
  waiting.last_return = event.time;
  if (answered) {
    evaluated();
    const bool was_queued = allows_queue && waiting.silence <= patience_ && !has_starved(waiting);
    waiting.served = waiting.served || event.time <= due || was_queued;
    unanswered_.erase(event.node);
  }
  if (waiting.facts.size() < kFactsPerClient) {
    waiting.facts.push_back(fact(
        event, fmt::format("the {} ended {}", event.name, to_string(outcome_from(event.value)))));
  }
}

void ProgressChecker::follow_queue(const TraceEvent& answer, Time asked_at) {
  for (const NodeId client : unanswered_) {
    const auto found = clients_.find(client);
    if (found == clients_.end()) continue;
    Waiting& waiting = found->second;
    if (waiting.facts.empty() && waiting.before.event == kNoEvent) continue;  // it has not asked
    waiting.silence =
        std::max(waiting.silence, answer.time - std::max(last_answer_, waiting.in_queue_since));
    if (client != answer.node && asked_at > waiting.in_queue_since) ++waiting.overtaken;
  }
  last_answer_ = answer.time;
}

bool ProgressChecker::has_starved(const Waiting& waiting) const {
  return waiting.overtaken > kRoundsOfStarvation * clients_.size();
}

std::string ProgressChecker::why_no_queue(const Waiting& waiting) const {
  if (has_starved(waiting))
    return fmt::format(", while {} later requests overtook it", waiting.overtaken);
  if (patience_ == Duration::zero()) return "";
  if (waiting.silence > patience_)
    return fmt::format(", and no client was answered for {}", seconds(waiting.silence));
  return last_answer_ == healed_at_ && clients_.size() > 1 ? ", and no client was answered" : "";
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

CheckResult ProgressChecker::finding_of_waiting(NodeId client, const Waiting& waiting) const {
  const Asked& asked = waiting.before;
  const Fact fact{.event = asked.event,
                  .time = asked.time,
                  .node = client,
                  .text = fmt::format("asked for {}", with_article(asked.function))};
  return {.status = CheckStatus::kLiveness,
          .message = fmt::format("c{} still had no answer {} after the faults were over{}",
                                 number(client), seconds(bound_), why_no_queue(waiting)),
          .facts = {fact},
          .contrast = {.actual = fmt::format("{} has no answer", with_article(asked.function)),
                       .expected = "an answer " + time_allowed()},
          .event = last_};
}

CheckResult ProgressChecker::finding_of_unserved(NodeId client, const Waiting& waiting) const {
  const bool still_waits = !waiting.invocations.empty();
  const Time asked_until = still_waits ? ended_at_ : waiting.last_return;
  const bool waits_for_ever = still_waits && ended_idle_;
  if (asked_until < healed_at_ + bound_ && !waits_for_ever) {
    return {
        .status = CheckStatus::kInconclusive,
        .message = fmt::format("c{} got no answer after the faults were over, but asked for "
                               "only {} of the {} that the system may take",
                               number(client), seconds(asked_until - healed_at_), seconds(bound_)),
        .facts = waiting.facts,
        .event = waiting.facts.back().event};
  }
  return {.status = CheckStatus::kLiveness,
          .message = fmt::format("c{} got no operation done within {} after the faults were over{}",
                                 number(client), seconds(bound_), why_no_queue(waiting)),
          .facts = waiting.facts,
          .contrast = {.actual = "no operation ended ok",
                       .expected = "one that does, " + time_allowed()},
          .event = waiting.facts.back().event};
}

std::string ProgressChecker::time_allowed() const {
  if (patience_ == Duration::zero())
    return fmt::format("within {} after the faults (limits.progress_ms)", seconds(bound_));
  return fmt::format("within {} after the faults, or in its turn in a queue that moves",
                     seconds(bound_));
}

std::optional<CheckResult> ProgressChecker::finding_about(NodeId client) const {
  const auto* const entry = clients_.find(client);
  if (!healed_ || entry == nullptr) return std::nullopt;
  const Waiting& waiting = entry->second;
  if (waiting.before.event != kNoEvent && ended_at_ >= healed_at_ + bound_)
    return finding_of_waiting(client, waiting);
  if (!waiting.served && !waiting.facts.empty()) return finding_of_unserved(client, waiting);
  return std::nullopt;
}

void ProgressChecker::finish() {
  for (const auto* entry : clients_.in_order()) {
    if (const std::optional<CheckResult> found = finding_about(entry->first))
      conclude(found->status, found->message, found->facts, found->event, found->contrast);
  }
}

}  // namespace seedbed
