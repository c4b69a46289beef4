// ConfigOverlap, ConfigRollback and ConfigSteps: chapter 4.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/raft/checks/configurations.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {
namespace {

using Servers = std::vector<NodeId>;

bool includes(const Servers& servers, NodeId id) {
  return std::find(servers.begin(), servers.end(), id) != servers.end();
}

// True if `one` and `other` have disjoint quorums, drawn from `for_one` and
// `for_other` respectively.
bool can_part(const Configuration& one, const Servers& for_one, const Configuration& other,
              const Servers& for_other) {
  const auto reaches_quorum = [](const Configuration& configuration, const Servers& of,
                                 uint32_t set) {
    return is_quorum_of(configuration, [&](NodeId id) {
      const auto place = std::find(of.begin(), of.end(), id);
      return place != of.end() && (set >> (place - of.begin()) & 1) != 0;
    });
  };
  for (uint32_t set = 1; set < uint32_t{1} << for_one.size(); ++set) {
    if (!reaches_quorum(one, for_one, set)) continue;
    // Test whether the remaining servers form a quorum of `other`.
    const bool others = is_quorum_of(other, [&](NodeId id) {
      const auto place = std::find(for_one.begin(), for_one.end(), id);
      const bool taken = place != for_one.end() && (set >> (place - for_one.begin()) & 1) != 0;
      return includes(for_other, id) && !taken;
    });
    if (others) return true;
  }
  return false;
}

// Any two configurations under which a server could be elected, given the logs
// on disk, have intersecting quorums; otherwise there could be two leaders and
// two histories. Also, a log has at most one uncommitted configuration.
class ConfigOverlap final : public Checker {
 public:
  ConfigOverlap(std::shared_ptr<ServerLogs> logs, const std::vector<NodeId>& servers,
                const std::vector<NodeId>& founders)
      : Checker("ConfigOverlap"),
        logs_(std::move(logs)),
        servers_(servers),
        configurations_(founders) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kCrash, EventKind::kDurable);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::ConfigurationChanged, wire::RoleChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kDurable) {
      logs_->follow(event);
      return;
    }
    configurations_.follow(event);
    if (payload_as<wire::ConfigurationChanged>(event) != nullptr) {
      look(event);
    } else if (const auto* change = payload_as<wire::RoleChanged>(event)) {
      if (change->role() == static_cast<uint32_t>(Role::kLeader)) look(event);
    }
  }

 private:
  struct Candidate {
    NodeId node{};
    Servers voters;  // the servers whose logs let them vote for it
  };

  void look(const TraceEvent& event) {
    evaluated();
    std::vector<Candidate> candidates;
    for (const NodeId node : servers_) {
      Candidate one{.node = node, .voters = voters_for(node)};
      const Configuration& own = configurations_.in_force(node);
      const bool electable = configurations_.knows(node) && own.is_voter(node) &&
                             is_quorum_of(own, [&](NodeId id) { return includes(one.voters, id); });
      if (electable) candidates.push_back(std::move(one));
    }
    for (size_t i = 0; i < candidates.size(); ++i) {
      for (size_t j = i + 1; j < candidates.size(); ++j) {
        if (!compare(event, candidates[i], candidates[j])) return;
      }
    }
  }

  Servers voters_for(NodeId candidate) const {
    const Configuration& own = configurations_.in_force(candidate);
    const EntryId last = logs_->at(candidate).last();
    Servers voters;
    for (const NodeId id : own.members()) {
      if (own.is_voter(id) && last >= logs_->at(id).last()) voters.push_back(id);
    }
    return voters;
  }

  bool compare(const TraceEvent& event, const Candidate& one, const Candidate& other) {
    const Configuration& first = configurations_.in_force(one.node);
    const Configuration& second = configurations_.in_force(other.node);
    if (first == second) return true;
    if (!can_part(first, one.voters, second, other.voters)) return true;
    const auto say = [&](const Candidate& candidate, const Configuration& configuration) {
      TraceEvent at = event;
      at.node = candidate.node;
      return fact(at, fmt::format("could be elected by {}", to_string(configuration)));
    };
    violate(event,
            fmt::format("n{} could be elected by {} and n{} by {}, without a common voter",
                        number(one.node), to_string(first), number(other.node), to_string(second)),
            {say(one, first), say(other, second)},
            {.actual = "two servers whose sets of voters are disjoint",
             .expected = "a common voter in any two majorities: the change before had to be "
                         "committed in this term first"});
    return false;
  }

  std::shared_ptr<ServerLogs> logs_;
  Servers servers_;
  ConfigurationsSeen configurations_;
};

// After a restart or a log truncation, a server uses the latest configuration
// in its log and snapshot. An entry has the same content on every server. A
// removed server never rejoins under the same id.
class ConfigRollback final : public Checker {
 public:
  ConfigRollback(std::shared_ptr<ServerLogs> logs, const std::vector<NodeId>& founders)
      : Checker("ConfigRollback"),
        logs_(std::move(logs)),
        founders_{.voters = founders},
        configurations_(founders) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kStart, EventKind::kDurable);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::ConfigurationChanged, wire::Applied>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kDurable) {
      logs_->follow(event);
      return;
    }
    configurations_.follow(event);
    if (event.kind == EventKind::kStart) {
      started_[event.node] = true;
    } else if (const auto* change = payload_as<wire::ConfigurationChanged>(event)) {
      judge(event, from_wire(change->at()), from_wire(change->configuration()));
    } else if (const auto* applied = payload_as<wire::Applied>(event)) {
      const EntryId entry = from_wire(applied->entry());
      if (contents_.contains({entry.index, entry.term})) judge_members(event, entry);
    }
  }

 private:
  // Checks that the committed configuration at `at` readmits no removed server.
  void judge_members(const TraceEvent& event, EntryId at) {
    const Configuration& now = configurations_.committed(at.index);
    const Configuration& before = configurations_.committed(at.index - 1);
    // A snapshot repeats its configuration at its own index. If that is a joint one, the server
    // that it removes is still an outgoing voter.
    if (now == before) return;
    for (const NodeId gone : before.removed) {
      if (!now.is_member(gone)) continue;
      say(event, at, now, fmt::format("but n{} was taken out before", number(gone)));
    }
  }

  void judge(const TraceEvent& event, EntryId at, const Configuration& said) {
    evaluated();
    const auto [known, added] = contents_.try_emplace({at.index, at.term}, said);
    if (!added && known->second != said) {
      say(event, at, said, fmt::format("which was {} elsewhere", to_string(known->second)));
    }
    if (!std::exchange(started_[event.node], false)) return;
    const WalFollower& log = logs_->at(event.node);
    const Configuration& found = log.configuration().value_or(founders_);
    if (found == said) return;
    say(event, at, said, fmt::format("but the latest in its log is {}", to_string(found)));
  }

  void say(const TraceEvent& event, EntryId at, const Configuration& said, const std::string& but) {
    const std::string goes =
        fmt::format("goes by configuration {} of {}", to_string(said), to_string(at));
    violate(event, fmt::format("n{} {}, {}", number(event.node), goes, but), {fact(event, goes)},
            {.actual = to_string(said),
             .expected =
                 "the latest configuration in its log, as soon as it is there, committed or not"});
  }

  std::shared_ptr<ServerLogs> logs_;
  Configuration founders_;
  ConfigurationsSeen configurations_;
  std::map<NodeId, bool> started_;  // started, but has not yet reported its configuration
  HashMap<std::pair<LogIndex, Term>, Configuration> contents_;
};

// Returns why the change from `before` to `now` is illegal, or "" if it is legal.
std::string wrong_step(const Configuration& before, const Configuration& now) {
  if (before.is_joint()) {
    Configuration rest = before;  // counted here, not by the servers' own function
    rest.outgoing.clear();
    return now == rest ? "" : "which leads to another one";
  }
  for (const NodeId member : before.members()) {
    if (now.is_member(member) || now.was_removed(member)) continue;
    return fmt::format("and n{} is gone, although it was not removed", number(member));
  }
  if (now.is_joint()) {
    return now.outgoing == before.voters ? "" : "of which it keeps another half";
  }
  Servers differ;
  std::set_symmetric_difference(before.voters.begin(), before.voters.end(), now.voters.begin(),
                                now.voters.end(), std::back_inserter(differ));
  return differ.size() <= 1 ? "" : "and changes several voters at once";
}

// A leader changes its configuration one step at a time: more learners, one voter, or
// the two phases of joint consensus in turn (§4.1, §4.3). It starts no change before
// the previous one is committed, and a member stays until it is explicitly removed.
class ConfigSteps final : public Checker {
 public:
  explicit ConfigSteps(const std::vector<NodeId>& founders)
      : Checker("ConfigSteps"), founders_{.voters = founders} {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe, EventKind::kCrash); }
  bool needs(Topic topic) const override {
    return is_about<wire::RoleChanged, wire::CommitAdvanced, wire::ConfigurationChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kCrash) {
      servers_.erase(event.node);
    } else if (const auto* role = payload_as<wire::RoleChanged>(event)) {
      const bool leads = role->role() == static_cast<uint32_t>(Role::kLeader);
      if (leads) evaluated();
      servers_[event.node].leads = leads ? role->term() : 0;
    } else if (const auto* advance = payload_as<wire::CommitAdvanced>(event)) {
      servers_[event.node].commit = from_wire(advance->through());
    } else if (const auto* change = payload_as<wire::ConfigurationChanged>(event)) {
      follow(event, from_wire(change->at()), from_wire(change->configuration()));
    }
  }

  // A premature change is reported only at the end, so that the run continues:
  // if the change does damage, ConfigOverlap gives a more useful report.
  void finish() override {
    if (!premature_) return;
    conclude(CheckStatus::kViolation,
             fmt::format("n{} changed the membership before it had committed an entry of its own "
                         "term",
                         number(premature_->node)),
             {*premature_}, premature_->event,
             {.actual = "a new configuration while the last committed entry is of an earlier term",
              .expected = "no change yet: an earlier leader's change may still be committed"});
  }

 private:
  struct Server {
    uint64_t leads = 0;  // the term that it leads; 0 if none
    EntryId commit;
    EntryId at;  // the entry of its active configuration
    std::optional<Configuration> configuration;
  };

  void follow(const TraceEvent& event, EntryId at, Configuration next) {
    Server& server = servers_[event.node];
    // An entry of the leader's own term was appended by that leader.
    if (server.leads != 0 && server.leads == number(at.term)) judge(event, server, next);
    server.at = at;
    server.configuration = std::move(next);
  }

  void judge(const TraceEvent& event, const Server& leader, const Configuration& next) {
    const Configuration& before = leader.configuration.value_or(founders_);
    const std::string wrong = leader.commit.index < leader.at.index
                                  ? "although the latter is not yet committed"
                                  : wrong_step(before, next);
    if (number(leader.commit.term) != leader.leads && !premature_) {
      premature_ = fact(event, fmt::format("appends configuration {} as the leader of term {}",
                                           to_string(next), leader.leads));
    }
    if (wrong.empty()) return;
    violate(event,
            fmt::format("n{} goes on to configuration {} from {}, {}", number(event.node),
                        to_string(next), to_string(before), wrong),
            {fact(event, fmt::format("appends configuration {}", to_string(next)))},
            {.actual = fmt::format("{} after {}", to_string(next), to_string(before)),
             .expected = "one step at a time, each after the one before is committed"});
  }

  Configuration founders_;
  HashMap<NodeId, Server> servers_;  // those that are up
  std::optional<Fact> premature_;    // the first change before a commit in the leader's term
};

}  // namespace

std::unique_ptr<Checker> make_config_overlap(std::shared_ptr<ServerLogs> logs,
                                             const std::vector<NodeId>& servers,
                                             const std::vector<NodeId>& founders) {
  return std::make_unique<ConfigOverlap>(std::move(logs), servers, founders);
}
std::unique_ptr<Checker> make_config_rollback(std::shared_ptr<ServerLogs> logs,
                                              const std::vector<NodeId>& founders) {
  return std::make_unique<ConfigRollback>(std::move(logs), founders);
}
std::unique_ptr<Checker> make_config_steps(const std::vector<NodeId>& founders) {
  return std::make_unique<ConfigSteps>(founders);
}

}  // namespace seedbed::raft
