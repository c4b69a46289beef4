#include "protocols/raft/checks/promises.h"

#include <fmt/format.h>

#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::raft {

Fact VotersPromise::fact() const {
  return {.event = answer,
          .time = answered,
          .node = voter,
          .text = fmt::format("answers n{}, which leads term {}", number(leader), term)};
}

bool Promises::needs(Topic topic) {
  return topic.kind == EventKind::kReceive ? is_about<wire::AppendEntries>(topic)
                                           : is_about<wire::AppendEntriesResponse>(topic);
}

void Promises::hear(const TraceEvent& event) {
  const auto* append = payload_if<wire::AppendEntries>(event);
  if (append == nullptr || append->round() == 0) return;
  Heard& heard = heard_[{event.node, event.peer}];
  if (append->term() < heard.term) return;
  if (append->term() > heard.term) {
    heard.term = append->term();
    heard.rounds.clear();
  }
  if (heard.rounds.size() <= append->round()) heard.rounds.resize(append->round() + 1);
  Time& first = heard.rounds[append->round()];
  if (first == Time{}) first = event.time;
}

void Promises::answer(const TraceEvent& event) {
  const auto* answer = payload_as<wire::AppendEntriesResponse>(event);
  if (answer == nullptr || answer->round() == 0) return;
  const auto found = heard_.find({event.node, event.peer});
  if (found == heard_.end() || answer->term() != found->second.term) return;
  Heard& heard = found->second;
  if (answer->round() >= heard.rounds.size()) return;
  const Time since = heard.rounds[answer->round()];
  if (since == Time{}) return;
  const VotersPromise promise{.term = answer->term(),
                              .since = since,
                              .voter = event.node,
                              .leader = event.peer,
                              .answer = event.index,
                              .answered = event.time};
  if (since > heard.promise.since) heard.promise = promise;
  VotersPromise& last = last_[event.node];
  if (since > last.since) last = promise;
}

const VotersPromise* Promises::to(NodeId leader, NodeId voter) const {
  const auto heard = heard_.find({voter, leader});
  return heard == heard_.end() || heard->second.promise.term == 0 ? nullptr
                                                                  : &heard->second.promise;
}

const VotersPromise* Promises::of(NodeId voter) const {
  const auto last = last_.find(voter);
  return last == last_.end() ? nullptr : &last->second;
}

}  // namespace seedbed::raft
