// PromiseKept, LeaseBacked and LeaseExclusion: the safety of leases (§6.4.1), in true time.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "protocols/raft/checks/configurations.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/checks/promises.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "sim/check/payload.h"
#include "sim/check/text.h"

namespace seedbed::raft {
namespace {

constexpr int64_t kMillion = 1'000'000;

std::string milliseconds(Duration duration) {
  return fmt::format("{:.1f} ms", std::chrono::duration<double, std::milli>(duration).count());
}

// While a leader answers queries under its lease, no server leads a later term.
// This is judged in true time, not by the servers' clocks.
class LeaseExclusion final : public Checker {
 public:
  LeaseExclusion() : Checker("LeaseExclusion") {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override {
    return is_about<wire::RoleChanged, wire::LeaseUsed>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (const auto* change = payload_as<wire::RoleChanged>(event)) {
      const bool leads = change->role() == static_cast<uint32_t>(Role::kLeader);
      if (!leads || (latest_ && change->term() <= term_)) return;
      term_ = change->term();
      latest_ = fact(event, fmt::format("leads term {}", term_));
    } else if (const auto* lease = payload_as<wire::LeaseUsed>(event)) {
      evaluated();
      if (!latest_ || lease->term() >= term_) return;
      violate(event,
              fmt::format("n{} answers queries by a lease of term {} while n{} leads term {}",
                          seedbed::number(event.node), lease->term(),
                          seedbed::number(latest_->node), term_),
              {*latest_, fact(event, fmt::format("holds a lease of term {}", lease->term()))},
              {.actual = fmt::format("a lease of term {} in force", lease->term()),
               .expected = fmt::format("none since n{} leads term {}",
                                       seedbed::number(latest_->node), term_)});
    }
  }

 private:
  uint64_t term_ = 0;  // the latest term that had a leader
  std::optional<Fact> latest_;
};

// A server that has acknowledged a heartbeat round grants no vote in a later term until the lease
// based on that round expires, even across a crash. It may vote at once for the target of a
// leadership transfer, because the leader has given up its lease. Only the leader can name a
// target.
class PromiseKept final : public Checker {
 public:
  PromiseKept(Duration lasts, std::shared_ptr<Promises> promises)
      : Checker("PromiseKept"), lasts_(lasts), promises_(std::move(promises)) {}
  EventKinds interests() const override { return Promises::interests().with(EventKind::kProbe); }
  bool needs(Topic topic) const override {
    return Promises::needs(topic) || is_about<wire::RoleChanged, wire::TimeoutNow,
                                              wire::RequestVote, wire::RequestVoteResponse>(topic);
  }

  void on_event(const TraceEvent& event) override {
    promises_->follow(event);
    if (event.kind == EventKind::kReceive) return;
    if (payload_as<wire::RoleChanged>(event) != nullptr) {
      evaluated();
    } else if (const auto* told = payload_as<wire::TimeoutNow>(event)) {
      named_.insert({event.peer, told->term() + 1});
    } else if (const auto* request = payload_as<wire::RequestVote>(event)) {
      if (!request->pre_vote()) judge(event, event.node, request->term());
    } else if (const auto* vote = payload_as<wire::RequestVoteResponse>(event)) {
      if (vote->granted() && !vote->pre_vote()) judge(event, event.peer, vote->requested());
    }
  }

 private:
  void judge(const TraceEvent& event, NodeId candidate, uint64_t term) {
    const VotersPromise* promise = promises_->of(event.node);
    if (promise == nullptr || named_.contains({candidate, term})) return;
    if (term <= promise->term || event.time >= promise->since + lasts_) return;
    violate(
        event,
        fmt::format("n{} votes for n{} in term {}, although it promised the leader of term {} not "
                    "to vote while that leader's lease lasts",
                    seedbed::number(event.node), seedbed::number(candidate), term, promise->term),
        {promise->fact(),
         fact(event, fmt::format("votes for n{} in term {}", seedbed::number(candidate), term))},
        {.actual = fmt::format("a vote after {}", milliseconds(event.time - promise->since)),
         .expected =
             fmt::format("none for {} after it heard of n{}, the leader of term {}",
                         milliseconds(lasts_), seedbed::number(promise->leader), promise->term)});
  }

  Duration lasts_;
  std::shared_ptr<Promises> promises_;
  std::set<std::pair<NodeId, uint64_t>> named_;  // leadership transfers: target, term
};

// A leader's lease expires before the promises of a quorum do, for any clock
// drift within the declared bound. A leader has no lease once it starts a
// leadership transfer, because the promises do not delay the target.
class LeaseBacked final : public Checker {
 public:
  LeaseBacked(const LeaseTerms& terms, const std::vector<NodeId>& founders,
              std::shared_ptr<Promises> promises)
      : Checker("LeaseBacked"),
        terms_(terms),
        configurations_(founders),
        promises_(std::move(promises)) {}
  EventKinds interests() const override {
    return Promises::interests().with(EventKind::kProbe).with(EventKind::kCrash);
  }
  bool needs(Topic topic) const override {
    return Promises::needs(topic) ||
           is_about<wire::TimeoutNow, wire::LeaseUsed, wire::ConfigurationChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    promises_->follow(event);
    if (event.kind == EventKind::kReceive) return;
    if (const auto* told = payload_as<wire::TimeoutNow>(event)) {
      named_[event.node] = {told->term(), fact(event, fmt::format("tells n{} to take over",
                                                                  seedbed::number(event.peer)))};
    } else if (const auto* lease = payload_as<wire::LeaseUsed>(event)) {
      evaluated();
      judge(event, *lease);
    } else if (event.kind != EventKind::kSend) {
      configurations_.follow(event);
    }
  }

 private:
  void judge(const TraceEvent& event, const wire::LeaseUsed& lease) {
    const auto named = named_.find(event.node);
    if (named != named_.end() && named->second.first == lease.term()) {
      violate(event,
              fmt::format("n{} answers queries by a lease of term {}, in which it has named a "
                          "successor",
                          seedbed::number(event.node), lease.term()),
              {named->second.second, fact(event, "answers queries by its lease")},
              {.actual = "it answers by its lease",
               .expected = "no lease once it has begun to transfer its leadership"});
      return;
    }
    const Time ends = event.time + shortest(Duration(lease.left_ns()));
    if (is_backed(event, lease.term(), ends)) return;
    std::vector<Fact> facts = promises_for(event.node, lease.term());
    facts.push_back(fact(event, fmt::format("holds a lease for another {}",
                                            milliseconds(Duration(lease.left_ns())))));
    violate(event,
            fmt::format("n{} answers queries by a lease of term {} that outlasts the promises of "
                        "{}",
                        seedbed::number(event.node), lease.term(),
                        to_string(configurations_.in_force(event.node))),
            std::move(facts),
            {.actual = fmt::format("a lease until {}", seconds(ends)),
             .expected = fmt::format("one that ends before what a quorum promised: {} after each "
                                     "had its heartbeat",
                                     milliseconds(terms_.promise))});
  }

  bool is_backed(const TraceEvent& event, uint64_t term, Time ends) const {
    const auto holds = [&](NodeId voter) {
      if (voter == event.node) return true;
      const VotersPromise* promise = promises_->to(event.node, voter);
      return promise != nullptr && promise->term == term &&
             promise->since + shortest(terms_.promise) >= ends;
    };
    // The lease may rely on the previous configuration, if that was active when the lease began.
    return configurations_.had_quorum(event.node, event.time - longest(terms_.promise), holds);
  }

  std::vector<Fact> promises_for(NodeId leader, uint64_t term) const {
    std::vector<Fact> facts;
    for (const NodeId voter : configurations_.in_force(leader).members()) {
      const VotersPromise* promise = promises_->to(leader, voter);
      if (promise != nullptr && promise->term == term) facts.push_back(promise->fact());
    }
    std::sort(facts.begin(), facts.end(),
              [](const Fact& a, const Fact& b) { return a.event < b.event; });
    return facts;
  }

  // The least and the greatest true time in which a server's clock advances by `counted`.
  Duration shortest(Duration counted) const {
    return counted * kMillion / (kMillion + terms_.drift_ppm);
  }
  Duration longest(Duration counted) const {
    return counted * kMillion / std::max<int64_t>(kMillion - terms_.drift_ppm, 1);
  }

  LeaseTerms terms_;
  ConfigurationsSeen configurations_;
  std::shared_ptr<Promises> promises_;
  std::map<NodeId, std::pair<uint64_t, Fact>> named_;  // the term of each leader's last transfer
};

}  // namespace

std::unique_ptr<Checker> make_promise_kept(Duration lasts, std::shared_ptr<Promises> promises) {
  return std::make_unique<PromiseKept>(lasts, std::move(promises));
}
std::unique_ptr<Checker> make_lease_backed(const LeaseTerms& terms,
                                           const std::vector<NodeId>& founders,
                                           std::shared_ptr<Promises> promises) {
  return std::make_unique<LeaseBacked>(terms, founders, std::move(promises));
}
std::unique_ptr<Checker> make_lease_exclusion() { return std::make_unique<LeaseExclusion>(); }

}  // namespace seedbed::raft
