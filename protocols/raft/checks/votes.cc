// ElectionSafety, ElectedByQuorum, VoteOnce, VoteDurable: §3.4 and what must be on disk before a
// vote leaves (§3.8).
#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/raft/checks/configurations.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/checks/server_logs.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::raft {
namespace {

// "At most one leader can be elected in a given term."
class ElectionSafety final : public Checker {
 public:
  ElectionSafety() : Checker("ElectionSafety") {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override { return is_about<wire::RoleChanged>(topic); }
  void on_event(const TraceEvent& event) override {
    const auto* change = payload_as<wire::RoleChanged>(event);
    if (change == nullptr || change->role() != static_cast<uint32_t>(Role::kLeader)) return;
    evaluated();
    Fact now = fact(event, fmt::format("became leader of term {}", change->term()));
    const auto [first, inserted] = leaders_.emplace(change->term(), now);
    if (inserted || first->second.node == event.node) return;
    violate(event,
            fmt::format("term {} has two leaders: n{} and n{}", change->term(),
                        seedbed::number(first->second.node), seedbed::number(event.node)),
            {first->second, now},
            {.actual = fmt::format("two leaders of term {}", change->term()),
             .expected = "one: the first candidate with a quorum"});
  }

 private:
  std::map<uint64_t, Fact> leaders_;  // by term
};

// A vote, as it leaves a server: granted to a candidate, or to itself by asking for votes.
struct Vote {
  uint64_t term = 0;
  NodeId candidate{};
};

std::optional<Vote> vote_in(const TraceEvent& event) {
  if (const auto* response = payload_as<wire::RequestVoteResponse>(event)) {
    if (response->pre_vote() || !response->granted()) return std::nullopt;
    return Vote{.term = response->requested(), .candidate = event.peer};
  }
  if (const auto* request = payload_as<wire::RequestVote>(event)) {
    if (request->pre_vote()) return std::nullopt;
    return Vote{.term = request->term(), .candidate = event.node};
  }
  return std::nullopt;
}

// Who becomes a leader has the votes of a quorum, given in that very term: by the votes that left.
class ElectedByQuorum final : public Checker {
 public:
  explicit ElectedByQuorum(const std::vector<NodeId>& founders)
      : Checker("ElectedByQuorum"), founders_{.voters = founders}, configurations_(founders) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kSend, EventKind::kCrash);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::RequestVote, wire::RequestVoteResponse, wire::RoleChanged,
                    wire::ConfigurationChanged>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) {
      if (const auto vote = vote_in(event)) {
        voters_[{vote->term, vote->candidate}].insert(event.node);
      }
      return;
    }
    configurations_.follow(event);
    const auto* change = payload_as<wire::RoleChanged>(event);
    if (change == nullptr || change->role() != static_cast<uint32_t>(Role::kLeader)) return;
    evaluated();
    std::set<NodeId>& voters = voters_[{change->term(), event.node}];
    voters.insert(event.node);  // who is alone asks nobody
    const Configuration& configuration = configurations_.in_force(event.node);
    if (is_quorum_of(configuration, [&](NodeId id) { return voters.contains(id); })) return;
    std::string names;
    for (const NodeId voter : voters) names += fmt::format(" n{}", seedbed::number(voter));
    violate(
        event,
        fmt::format("n{} became leader of term {} by the votes of{}, no quorum of {}",
                    seedbed::number(event.node), change->term(), names, to_string(configuration)),
        {fact(event, fmt::format("became leader of term {}", change->term()))},
        {.actual = fmt::format("votes of{}{}", names, of_founders(voters)),
         .expected = fmt::format("votes of a quorum of {}", to_string(configuration))});
  }

 private:
  // Whoever has forgotten all changes counts like that.
  std::string of_founders(const std::set<NodeId>& voters) const {
    if (!is_quorum_of(founders_, [&](NodeId id) { return voters.contains(id); })) return "";
    return fmt::format(": a quorum of {}, with whom the cluster began", to_string(founders_));
  }

  Configuration founders_;
  ConfigurationsSeen configurations_;
  std::map<std::pair<uint64_t, NodeId>, std::set<NodeId>> voters_;  // by term and candidate
};

// "Each server votes for at most one candidate in a given term", across all its incarnations.
class VoteOnce final : public Checker {
 public:
  VoteOnce() : Checker("VoteOnce") {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  bool needs(Topic topic) const override {
    return is_about<wire::RequestVote, wire::RequestVoteResponse>(topic);
  }
  void on_event(const TraceEvent& event) override {
    const std::optional<Vote> vote = vote_in(event);
    if (!vote) return;
    evaluated();
    const auto [first, inserted] =
        votes_.emplace(std::pair(event.node, vote->term), std::pair(vote->candidate, event));
    const NodeId before = first->second.first;
    if (inserted || before == vote->candidate) return;
    violate(
        event,
        fmt::format("n{} voted twice in term {}: for n{} and for n{}", seedbed::number(event.node),
                    vote->term, seedbed::number(before), seedbed::number(vote->candidate)),
        {say(first->second.second, vote->term, before), say(event, vote->term, vote->candidate)},
        {.actual = fmt::format("a second vote, for n{}", seedbed::number(vote->candidate)),
         .expected =
             fmt::format("none in term {} but that for n{}", vote->term, seedbed::number(before))});
  }

 private:
  static Fact say(const TraceEvent& event, uint64_t term, NodeId candidate) {
    return fact(event, fmt::format("voted for n{} in term {}", seedbed::number(candidate), term));
  }
  std::map<std::pair<NodeId, uint64_t>, std::pair<NodeId, TraceEvent>> votes_;
};

// When a vote enters the network, the voter's disk holds it.
class VoteDurable final : public Checker {
 public:
  explicit VoteDurable(std::shared_ptr<ServerLogs> logs)
      : Checker("VoteDurable"), logs_(std::move(logs)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kSend, EventKind::kDurable);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::RequestVote, wire::RequestVoteResponse>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kDurable) {
      logs_->follow(event);
      return;
    }
    const std::optional<Vote> vote = vote_in(event);
    if (!vote) return;
    evaluated();
    const HardState& disk = logs_->at(event.node).hard_state();
    if (number(disk.term) > vote->term) return;  // it can never vote in that term again
    if (number(disk.term) == vote->term && disk.voted_for == vote->candidate) return;
    violate(
        event,
        fmt::format("n{} voted for n{} in term {}, but its disk holds term {} and {}",
                    seedbed::number(event.node), seedbed::number(vote->candidate), vote->term,
                    number(disk.term),
                    disk.voted_for ? fmt::format("a vote for n{}", seedbed::number(*disk.voted_for))
                                   : std::string("no vote")),
        {fact(event, fmt::format("the vote for n{} in term {} enters the network",
                                 seedbed::number(vote->candidate), vote->term))},
        {.actual = fmt::format("its disk holds term {} and {}", number(disk.term),
                               disk.voted_for
                                   ? fmt::format("a vote for n{}", seedbed::number(*disk.voted_for))
                                   : std::string("no vote")),
         .expected = fmt::format("the vote for n{} in term {} on its disk before it leaves",
                                 seedbed::number(vote->candidate), vote->term)});
  }

 private:
  std::shared_ptr<ServerLogs> logs_;
};

}  // namespace

std::unique_ptr<Checker> make_election_safety() { return std::make_unique<ElectionSafety>(); }
std::unique_ptr<Checker> make_elected_by_quorum(const std::vector<NodeId>& founders) {
  return std::make_unique<ElectedByQuorum>(founders);
}
std::unique_ptr<Checker> make_vote_once() { return std::make_unique<VoteOnce>(); }
std::unique_ptr<Checker> make_vote_durable(std::shared_ptr<ServerLogs> logs) {
  return std::make_unique<VoteDurable>(std::move(logs));
}

}  // namespace seedbed::raft
