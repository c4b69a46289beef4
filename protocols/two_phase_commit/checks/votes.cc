// AC4: a coordinator that receives YES from all participants in time commits.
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
  Ac4(Roles roles, Duration soon) : Checker("AC4"), roles_(std::move(roles)), soon_(soon) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kSend, EventKind::kReceive);
  }
  bool needs(Topic topic) const override {
    if (topic.kind == EventKind::kReceive) return is_about<wire::Prepare::Response>(topic);
    return is_about<wire::Prepare::Request, wire::Prepare::Response, wire::Decide::Request>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kReceive) {
      hear(event);
    } else if (const auto* question = payload_as<wire::Prepare::Request>(event)) {
      Poll& poll = polls_[from_wire(question->id())];
      if (poll.voters.empty()) poll.asked_at = event.time;
      poll.voter(roles_.name_of(event.peer)).asked = true;
    } else if (const auto* vote = payload_as<wire::Prepare::Response>(event)) {
      const bool for_it = vote->vote() == wire::VOTE_YES || vote->vote() == wire::VOTE_READ;
      if (for_it) on_their_way_[event.id] = from_wire(vote->id());
    } else if (const auto* decision = payload_as<wire::Decide::Request>(event)) {
      if (decision->outcome() == wire::OUTCOME_ABORTED) abort(event, from_wire(decision->id()));
    }
  }

 private:
  struct Voter {
    NodeId name{};
    bool asked = false;
    bool said_yes = false;  // and the vote arrived in time
  };
  struct Poll {
    Time asked_at{};
    std::vector<Voter> voters;  // empty if no vote was requested

    Voter& voter(NodeId name) {
      const auto place = std::find_if(voters.begin(), voters.end(),
                                      [&](const Voter& one) { return one.name == name; });
      return place == voters.end() ? voters.emplace_back(Voter{.name = name}) : *place;
    }
    bool is_unanimous() const {
      return !voters.empty() && std::all_of(voters.begin(), voters.end(), [](const Voter& one) {
        return one.asked && one.said_yes;
      });
    }
  };

  void hear(const TraceEvent& event) {
    std::optional<TxnId>* const vote = on_their_way_.find(event.id);
    if (vote == nullptr || !*vote) return;
    Poll& poll = polls_[**vote];
    if (!poll.voters.empty() && event.time - poll.asked_at <= soon_) {
      poll.voter(roles_.name_of(event.peer)).said_yes = true;
      if (poll.is_unanimous()) evaluated();
    }
    vote->reset();
  }

  void abort(const TraceEvent& event, const TxnId& id) {
    if (!polls_.get(id).is_unanimous()) return;
    violate(event,
            fmt::format("n{} aborts {}, although every participant voted YES", number(event.node),
                        to_string(id)),
            {fact(event, fmt::format("aborts {}", to_string(id)))},
            {.actual = "abort", .expected = "commit: every participant voted YES in time"});
  }

  Roles roles_;
  Duration soon_;
  ByTxn<Poll> polls_;
  ByMessage<std::optional<TxnId>> on_their_way_;  // empty once the message has arrived
};

}  // namespace

std::unique_ptr<Checker> make_ac4(const Roles& roles, Duration soon) {
  return std::make_unique<Ac4>(roles, soon);
}

}  // namespace seedbed::two_phase_commit
