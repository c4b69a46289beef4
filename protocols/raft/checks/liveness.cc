// Progress and StableLeader: what must happen once the faults are over.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/raft/checks/due_entries.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/checks/standstill.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/progress.h"
#include "sim/core/hash_map.h"
#include "sim/core/limits.h"

namespace seedbed::raft {
namespace {

constexpr std::string_view kWeakness = "RAFT-L1";

std::string ms(Duration duration) {
  return fmt::format("{} ms",
                     std::chrono::duration_cast<std::chrono::milliseconds>(duration).count());
}

// Every client is served again, and comes to the end of what it has to ask, unless lost links
// excuse that it does not.
class ProgressCheck final : public Checker {
 public:
  ProgressCheck(const LivenessOptions& options, std::shared_ptr<ServerLogs> logs)
      : Checker("Progress"),
        clients_("Progress", options.clients, options.bound, options.patience),
        standstill_(options.servers, options.founders, options.safeguards, std::move(logs)) {}

  EventKinds interests() const override {
    return Standstill::interests()
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kInvoke)
        .with(EventKind::kReturn)
        .with(EventKind::kEnd);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::RoleChanged, wire::ConfigurationChanged>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (Standstill::interests().contains(event.kind)) standstill_.follow(event);
    if (clients_.interests().contains(event.kind)) clients_.on_event(event);
    follow_clients(event);
  }
  void finish() override {
    clients_.finish();
    CheckResult result = clients_.result();
    if (result.status != CheckStatus::kLiveness && healed_at_ && out_of_time_) {
      result.status = CheckStatus::kLiveness;
      result.message =
          "clients got some answers after the faults were over, but could not finish their "
          "operations in time";
      result.event = end_event_;
      result.facts.push_back(first_that_waits());
      result.contrast = {.actual = "clients wait",
                         .expected = "all operations end, as there is a quorum again",
                         .decided = first_that_waits()};
    }
    evaluated(result.evaluated);
    if (result.status == CheckStatus::kPass) return;
    if (result.status == CheckStatus::kInconclusive) {
      return conclude(result.status, result.message, result.facts, result.event);
    }
    if (const auto reason = standstill_.reason()) {
      excuse_by(std::string(kWeakness), CheckStatus::kLiveness, *reason, result.facts,
                result.event);
    } else {
      conclude(CheckStatus::kLiveness, result.message, result.facts, result.event, result.contrast);
    }
  }

 private:
  void follow_clients(const TraceEvent& event) {
    if (event.kind == EventKind::kHeal) {
      healed_at_ = event.time;
    } else if (event.kind == EventKind::kEnd) {
      out_of_time_ = event.value == static_cast<uint64_t>(RunEnd::kTimeLimit);
      end_event_ = event.index;
    } else if (event.kind == EventKind::kInvoke) {
      waits_[event.node] = {event.time, event.index};
    } else if (event.kind == EventKind::kReturn) {
      waits_.erase(event.node);
      answered_ = fact(event, "");
    }
  }

  // Or, if nobody does, who was answered last.
  Fact first_that_waits() const {
    const auto waits = waits_.in_order();
    if (waits.empty()) {
      Fact last = answered_;
      last.text = fmt::format("c{} is answered, and has more to ask", number(last.node));
      return last;
    }
    const auto* first =
        *std::min_element(waits.begin(), waits.end(),
                          [](const auto* a, const auto* b) { return a->second < b->second; });
    const auto [since, event] = first->second;
    return {event, since, first->first,
            fmt::format("c{} asks, and has no answer", number(first->first))};
  }

  ProgressChecker clients_;
  std::optional<Time> healed_at_;
  bool out_of_time_ = false;
  EventIndex end_event_{};
  HashMap<NodeId, std::pair<Time, EventIndex>> waits_;  // for an answer, since when
  Fact answered_;                                       // last, and who
  Standstill standstill_;
};

// Within ten of the longest election timeouts after the faults, one server leads, a majority of its
// voters follows it, and it commits; for another fifty, it stays, and no member's term changes. At
// the end all members who are linked with it, and were healed, have applied what it has.
class StableLeader final : public Checker {
 public:
  StableLeader(const LivenessOptions& options, std::shared_ptr<ServerLogs> logs)
      : Checker("StableLeader"),
        servers_(options.servers),
        longest_timeout_(2 * options.election_timeout),
        standstill_(options.servers, options.founders, options.safeguards, std::move(logs)),
        entries_(options.time_to_apply) {}

  EventKinds interests() const override {
    return Standstill::interests()
        .with(EventKind::kPause)
        .with(EventKind::kResume)
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kInvoke)
        .with(EventKind::kReturn)
        .with(EventKind::kEnd);
  }

  void on_event(const TraceEvent& event) override {
    if (healed_ && !judged_ && event.time > healed_at_ + 10 * longest_timeout_) settle(event);
    standstill_.follow(event);
    entries_.follow(event);
    if (event.kind == EventKind::kHeal) {
      healed_ = true;
      healed_at_ = event.time;
    } else if (event.kind == EventKind::kOutside) {
      outside_.insert(event.node);
    } else if (event.kind == EventKind::kInvoke) {
      asked_ = asked_ || healed_;
    } else if (event.kind == EventKind::kEnd) {
      end_ = event.time;
      completed_ = event.value == static_cast<uint64_t>(RunEnd::kCompleted);
    } else if (event.kind == EventKind::kCrash) {
      servers_seen_.erase(event.node);
    } else if (event.kind == EventKind::kProbe) {
      learn(event);
    }
  }

  // The leader is observed for the whole settling time, which the scenario sets for this check.
  bool has_settled() const override { return false; }

  void finish() override {
    if (violated() || !judged_ || !leader_) return;
    if (!completed_ || end_ < quiet_until()) {
      conclude(CheckStatus::kInconclusive, "the run ended before the leader had proved stable");
      return;
    }
    if (deposed_) return;  // reported already; followers cannot be measured against it
    for (const NodeId server : servers_) judge_applied(server);
  }

 private:
  struct Seen {
    uint32_t role = 0;
    uint64_t term = 0;
    uint32_t leader = 0;
  };

  Time quiet_until() const { return healed_at_ + 60 * longest_timeout_; }

  void learn(const TraceEvent& event) {
    Seen& seen = servers_seen_[event.node];
    if (const auto* advance = payload_as<wire::CommitAdvanced>(event)) {
      if (healed_ && advance->leads()) committed_by_ = event.node;
    } else if (const auto* change = payload_as<wire::RoleChanged>(event)) {
      if (leader_ && event.time <= quiet_until()) judge_change(event, seen, *change);
      seen.role = change->role();
      seen.term = change->term();
      seen.leader = change->leader();
    }
  }

  // The time is over by which there had to be a leader.
  void settle(const TraceEvent& event) {
    judged_ = true;
    evaluated();
    const std::vector<NodeId> leaders = leaders_now();
    if (leaders.size() != 1) {
      stuck(event, fmt::format("{} servers lead", leaders.size()));
      return;
    }
    const NodeId leader = leaders.front();
    const auto following = [&](NodeId server) { return follows(server, leader); };
    if (!is_quorum_of(standstill_.configuration_of(leader), following)) {
      stuck(event, too_few_follow(leader));
    } else if (asked_ && committed_by_ != leader) {
      stuck(event, fmt::format("n{} leads, and has committed nothing", number(leader)));
    } else {
      leader_ = leader;
    }
  }

  // One that was left to its fate may never learn that there is another.
  std::vector<NodeId> leaders_now() const {
    std::vector<NodeId> leaders;
    uint64_t latest = 0;
    for (const auto& [server, seen] : servers_seen_) {
      if (seen.role != static_cast<uint32_t>(Role::kLeader)) continue;
      leaders.push_back(server);
      latest = std::max(latest, seen.term);
    }
    std::erase_if(leaders, [&](NodeId server) {
      return outside_.contains(server) && servers_seen_.at(server).term < latest;
    });
    return leaders;
  }

  // A leader follows itself.
  bool follows(NodeId server, NodeId leader) const {
    const auto seen = servers_seen_.find(server);
    return seen != servers_seen_.end() && seen->second.leader == number(leader) &&
           seen->second.term == servers_seen_.at(leader).term;
  }

  std::string too_few_follow(NodeId leader) const {
    const Configuration& configuration = standstill_.configuration_of(leader);
    const auto following = std::count_if(servers_.begin(), servers_.end(), [&](NodeId server) {
      return configuration.is_voter(server) && follows(server, leader);
    });
    return fmt::format("only {} of the voters {} follow n{}", following, to_string(configuration),
                       number(leader));
  }

  void stuck(const TraceEvent& event, const std::string& what) {
    not_stable(event,
               fmt::format("{} after the faults were over, {}", ms(10 * longest_timeout_), what));
  }

  void judge_change(const TraceEvent& event, const Seen& before, const wire::RoleChanged& change) {
    const bool deposed =
        event.node == leader_ && change.role() != static_cast<uint32_t>(Role::kLeader);
    const bool member = standstill_.configuration_of(*leader_).is_member(event.node);
    deposed_ = deposed_ || deposed;
    if (!deposed && (!member || before.term == change.term())) return;
    not_stable(event, deposed
                          ? fmt::format("n{} had a majority, and leads no more", number(event.node))
                          : fmt::format("n{} went from term {} to term {} under a leader that "
                                        "had a majority",
                                        number(event.node), before.term, change.term()));
  }

  // What each server takes itself for at that moment.
  std::vector<Fact> roles(const TraceEvent& event) const {
    std::vector<Fact> facts;
    for (const auto& [server, seen] : servers_seen_) {
      std::string text = fmt::format("follows n{} in term {}", seen.leader, seen.term);
      if (seen.leader == 0) text = fmt::format("knows no leader in term {}", seen.term);
      if (seen.role == static_cast<uint32_t>(Role::kLeader)) {
        text = fmt::format("leads term {}", seen.term);
      }
      facts.push_back({event.index, event.time, server, std::move(text)});
    }
    return facts;
  }

  void not_stable(const TraceEvent& event, const std::string& message) {
    std::vector<Fact> facts = roles(event);
    if (event.node != kWorld) facts.push_back(fact(event, message));
    if (const auto reason = standstill_.reason()) {
      excuse_by(std::string(kWeakness), CheckStatus::kLiveness, *reason, facts, event.index);
    } else {
      conclude(
          CheckStatus::kLiveness, message, facts, event.index,
          {.actual = message, .expected = "one leader, which stays, once the faults are over"});
    }
  }

  void judge_applied(NodeId server) {
    if (!entries_.expects(server) || !standstill_.has_link(server, *leader_)) return;
    if (!standstill_.configuration_of(*leader_).is_member(server)) return;
    evaluated();
    const LogIndex applied = entries_.applied_by(server).index;
    if (applied >= entries_.due()) return;
    conclude(CheckStatus::kLiveness,
             fmt::format("n{} is linked with the leader n{}, and has applied {} of {} entries",
                         number(server), number(*leader_), applied, entries_.due()),
             {}, entries_.end(),
             {.actual = fmt::format("{} entries", applied),
              .expected = fmt::format("{} entries, which the leader has", entries_.due())});
  }

  std::vector<NodeId> servers_;
  Duration longest_timeout_;
  Standstill standstill_;
  DueEntries entries_;
  std::map<NodeId, Seen> servers_seen_;  // those that are up
  std::set<NodeId> outside_;             // left to their fates when the others were healed
  std::optional<NodeId> committed_by_;   // which leader committed last, after the faults
  std::optional<NodeId> leader_;         // who has to stay
  bool healed_ = false;
  bool asked_ = false;  // clients have, after the faults
  bool judged_ = false;
  bool deposed_ = false;  // `leader_` has lost its leadership
  bool completed_ = false;
  Time healed_at_{};
  Time end_{};
};

}  // namespace

std::unique_ptr<Checker> make_progress(const LivenessOptions& options,
                                       std::shared_ptr<ServerLogs> logs) {
  return std::make_unique<ProgressCheck>(options, std::move(logs));
}
std::unique_ptr<Checker> make_stable_leader(const LivenessOptions& options,
                                            std::shared_ptr<ServerLogs> logs) {
  return std::make_unique<StableLeader>(options, std::move(logs));
}

}  // namespace seedbed::raft
