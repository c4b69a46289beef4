// AC4: a coordinator that receives YES from all participants in time commits.
#include "protocols/two_phase_commit/checks/votes.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/two_phase_commit/checks/invariants.h"
#include "protocols/two_phase_commit/checks/tables.h"
#include "protocols/two_phase_commit/convert.h"
#include "sim/check/payload.h"

namespace seedbed::two_phase_commit {
namespace {

class Ac4 final : public Checker {
 public:
  Ac4(Roles roles, const VoteWaits& waits)
      : Checker("AC4"), roles_(std::move(roles)), waits_(waits) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kSend, EventKind::kReceive, EventKind::kFault,
                      EventKind::kFaultBegin);
  }
  bool needs(Topic topic) const override {
    if (topic.kind == EventKind::kReceive) return is_about<wire::Prepare::Response>(topic);
    return is_about<wire::Prepare::Request, wire::Prepare::Response, wire::Decide::Request>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kFault) {
      last_fault_ = event.time;
    } else if (event.kind == EventKind::kFaultBegin) {
      if (event.name == "early_timeout") early_timeouts_.emplace_back(event.node, event.time);
    } else if (event.kind == EventKind::kReceive) {
      hear(event);
    } else if (const auto* question = payload_as<wire::Prepare::Request>(event)) {
      ask(event, polls_[from_wire(question->id())]);
    } else if (const auto* vote = payload_as<wire::Prepare::Response>(event)) {
      const bool for_it = vote->vote() == wire::VOTE_YES || vote->vote() == wire::VOTE_READ;
      if (for_it) on_their_way_[event.id] = from_wire(vote->id());
      if (!for_it) polls_[from_wire(vote->id())].waits_until = {};
    } else if (const auto* decision = payload_as<wire::Decide::Request>(event)) {
      if (decision->outcome() == wire::OUTCOME_ABORTED) abort(event, from_wire(decision->id()));
    }
  }

 private:
  struct Voter {
    NodeId name{};
    bool asked = false;
    Time said_yes_at = kNever;  // when that vote first arrived
  };
  struct Poll {
    Time asked_at{};
    Time waits_until{};         // the coordinator has no reason to abort before this time
    std::vector<Voter> voters;  // empty if no vote was requested

    Voter& voter(NodeId name) {
      const auto place = std::find_if(voters.begin(), voters.end(),
                                      [&](const Voter& one) { return one.name == name; });
      return place == voters.end() ? voters.emplace_back(Voter{.name = name}) : *place;
    }
    bool is_unanimous_by(Time time) const {
      return !voters.empty() && std::all_of(voters.begin(), voters.end(), [&](const Voter& one) {
        return one.asked && one.said_yes_at <= time;
      });
    }
  };

  // A buggify site may make the coordinator give up after one attempt. That is a fault in the
  // instant of its first request.
  void ask(const TraceEvent& event, Poll& poll) {
    if (poll.voters.empty()) {
      poll.asked_at = event.time;
      if (last_fault_ != event.time) poll.waits_until = event.time + waits_.all_attempts;
    }
    poll.voter(roles_.name_of(event.peer)).asked = true;
  }

  bool must_commit(const Poll& poll, Time now) const {
    return poll.is_unanimous_by(poll.asked_at + waits_.first_attempt) ||
           (now < poll.waits_until && poll.is_unanimous_by(now));
  }

  // True if a fault has fired the timer of `coordinator` while a vote was missing.
  bool is_cut_short(const Poll& poll, NodeId coordinator) const {
    return std::ranges::any_of(early_timeouts_, [&](const std::pair<NodeId, Time>& timeout) {
      const auto& [node, time] = timeout;
      return node == coordinator && time >= poll.asked_at && !poll.is_unanimous_by(time - 1ns);
    });
  }

  void hear(const TraceEvent& event) {
    std::optional<TxnId>* const vote = on_their_way_.find(event.id);
    if (vote == nullptr || !*vote) return;
    Poll& poll = polls_[**vote];
    if (!poll.voters.empty()) {
      Time& said_yes_at = poll.voter(roles_.name_of(event.peer)).said_yes_at;
      if (said_yes_at == kNever) {
        said_yes_at = event.time;
        if (must_commit(poll, event.time)) evaluated();
      }
    }
    vote->reset();
  }

  void abort(const TraceEvent& event, const TxnId& id) {
    const Poll& poll = polls_.get(id);
    if (!must_commit(poll, event.time) || is_cut_short(poll, event.node)) return;
    violate(event,
            fmt::format("n{} aborts {}, although every participant voted YES", number(event.node),
                        to_string(id)),
            {fact(event, fmt::format("aborts {}", to_string(id)))},
            {.actual = "abort", .expected = "commit: every participant voted YES in time"});
  }

  Roles roles_;
  VoteWaits waits_;
  Time last_fault_ = kNever;
  std::vector<std::pair<NodeId, Time>> early_timeouts_;
  ByTxn<Poll> polls_;
  ByMessage<std::optional<TxnId>> on_their_way_;  // empty once the message has arrived
};

}  // namespace

std::unique_ptr<Checker> make_ac4(const Roles& roles, Duration soon) {
  return make_ac4_within(roles, {.first_attempt = soon});
}

std::unique_ptr<Checker> make_ac4_within(const Roles& roles, const VoteWaits& waits) {
  return std::make_unique<Ac4>(roles, waits);
}

}  // namespace seedbed::two_phase_commit
