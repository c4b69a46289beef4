// TermMono, LeaderAppendOnly, CommitMono, RoleChanges: what never goes back (figure 3.2, §3.3, and
// the run-time invariants of LogCabin, Ongaro's own implementation). TermBegins: §6.4.
#include <fmt/format.h>

#include <map>
#include <set>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/checks/server_logs.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "sim/check/payload.h"
#include "sim/check/text.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {
namespace {

// The term on a server's disk never decreases, and the vote that is there in a term stays, crashes
// or not: who forgets a vote may give it again. What is done to a disk behind the server's back,
// while it is down, is not its doing; what comes of that, others see.
class TermMono final : public Checker {
 public:
  explicit TermMono(std::shared_ptr<ServerLogs> logs)
      : Checker("TermMono"), logs_(std::move(logs)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kFaultBegin,
                      EventKind::kFaultEnd);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kDurable) {
      logs_->follow(event);
      if (!taken_away_.contains(event.node)) judge(event);
    } else if (event.kind == EventKind::kStart) {
      taken_away_.erase(event.node);
    } else if (event.name == "wiped_disk" || event.name == "restored_disk") {
      taken_away_.insert(event.node);
      seen_.erase(event.node);
    }
  }

 private:
  struct Seen {
    HardState state;
    Fact fact;
  };

  static std::string vote_of(const HardState& state) {
    return state.voted_for ? fmt::format("a vote for {}", server_name(*state.voted_for))
                           : "no vote";
  }

  void judge(const TraceEvent& event) {
    evaluated();
    const HardState now = logs_->at(event.node).hard_state();
    Seen& seen = seen_[event.node];
    const HardState before = seen.state;
    if (now == before) return;
    const Fact here =
        fact(event, fmt::format("its disk holds term {} and {}", number(now.term), vote_of(now)));
    if (now.term < before.term) {
      violate(event,
              fmt::format("the term on the disk of {} went back from {} to {}",
                          server_name(event.node), number(before.term), number(now.term)),
              {seen.fact, here},
              {.actual = fmt::format("term {}", number(now.term)),
               .expected = fmt::format("term {} or later", number(before.term))});
    } else if (now.term == before.term && before.voted_for) {
      violate(
          event,
          fmt::format("the disk of {} held {} in term {}, and now {}", server_name(event.node),
                      vote_of(before), number(now.term), vote_of(now)),
          {seen.fact, here},
          {.actual = vote_of(now),
           .expected = fmt::format("{} to the end of term {}", vote_of(before), number(now.term))});
    } else {
      seen = {.state = now, .fact = here};
    }
  }

  std::shared_ptr<ServerLogs> logs_;
  HashMap<NodeId, Seen> seen_;
  std::set<NodeId> taken_away_;  // whose disks are being emptied or set back
};

// "A leader never overwrites or deletes entries in its log; it only appends new entries": on its
// disk. It was elected by what is durable, so nothing is on its way there that goes back further.
class LeaderAppendOnly final : public Checker {
 public:
  explicit LeaderAppendOnly(std::shared_ptr<ServerLogs> logs)
      : Checker("LeaderAppendOnly"), logs_(std::move(logs)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kDurable, EventKind::kCrash);
  }
  bool needs(Topic topic) const override { return is_about<wire::RoleChanged>(topic); }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kDurable) {
      logs_->follow(event);
      judge(event);
    } else if (event.kind == EventKind::kCrash) {
      leaders_.erase(event.node);
    } else if (const auto* change = payload_as<wire::RoleChanged>(event)) {
      leaders_.erase(event.node);
      if (change->role() != static_cast<uint32_t>(Role::kLeader)) return;
      const EntryId last = logs_->at(event.node).last();
      leaders_.emplace(event.node, Leader{.term = change->term(), .last = last});
    }
  }

 private:
  struct Leader {
    uint64_t term = 0;
    EntryId last;  // of its log on its disk
  };

  void judge(const TraceEvent& event) {
    const auto found = leaders_.find(event.node);
    if (found == leaders_.end()) return;
    evaluated();
    Leader& leader = found->second;
    const WalFollower& disk = logs_->at(event.node);
    if (leader.last.index == 0 || disk.holds(leader.last)) {
      leader.last = disk.last();
      return;
    }
    violate(event,
            fmt::format("{} leads term {}, and index {} of term {} is gone from its disk",
                        server_name(event.node), leader.term, leader.last.index,
                        number(leader.last.term)),
            {fact(event, fmt::format("its log ends at index {} of term {} now", disk.last().index,
                                     number(disk.last().term)))},
            {.actual = fmt::format("a log that ends at index {}", disk.last().index),
             .expected = fmt::format("all that it had: a leader only appends, and it had index {}",
                                     leader.last.index)});
  }

  std::shared_ptr<ServerLogs> logs_;
  std::map<NodeId, Leader> leaders_;  // those that lead
};

// In one life of a server, its commit index only grows, to at most the end of its log, and it
// applies no more than what is committed.
class CommitMono final : public Checker {
 public:
  CommitMono() : Checker("CommitMono") {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override {
    return is_about<wire::CommitAdvanced, wire::Applied>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (const auto* advance = payload_as<wire::CommitAdvanced>(event)) {
      commit(event, *advance);
    } else if (const auto* applied = payload_as<wire::Applied>(event)) {
      evaluated();
      const uint64_t index = applied->entry().index();
      const uint64_t committed = of(event).index;
      if (index <= committed) return;
      violate(event,
              fmt::format("{} applied index {}, and only {} is committed", server_name(event.node),
                          index, committed),
              {fact(event, fmt::format("applies index {}", index))},
              {.actual = fmt::format("index {} is applied", index),
               .expected = fmt::format("nothing behind {}, which is committed", committed)});
    }
  }

 private:
  struct Commit {
    uint64_t incarnation = 0;
    uint64_t index = 0;
  };

  Commit& of(const TraceEvent& event) {
    Commit& commit = commits_[event.node];
    if (commit.incarnation != event.id) commit = {.incarnation = event.id, .index = 0};
    return commit;
  }

  void commit(const TraceEvent& event, const wire::CommitAdvanced& advance) {
    evaluated();
    Commit& before = of(event);
    const uint64_t index = advance.through().index();
    if (index < before.index) {
      violate(event,
              fmt::format("the commit index of {} went back from {} to {}", server_name(event.node),
                          before.index, index),
              {fact(event, fmt::format("commits through {}", index))},
              {.actual = fmt::format("commit index {}", index),
               .expected = fmt::format("{} or more: what is committed stays so", before.index)});
    } else if (index > advance.last()) {
      violate(event,
              fmt::format("{} committed index {}, and its log ends at {}", server_name(event.node),
                          index, advance.last()),
              {fact(event, fmt::format("commits through {}", index))},
              {.actual = fmt::format("commit index {}", index),
               .expected = fmt::format("at most {}, where its log ends", advance.last())});
    }
    before.index = index;
  }

  HashMap<NodeId, Commit> commits_;
};

// Within a term, a server knows at most one leader; it leads only after it was a candidate, stops
// only by becoming a follower, and never leads that term, or runs for it, again.
class RoleChanges final : public Checker {
 public:
  RoleChanges() : Checker("RoleChanges") {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe, EventKind::kCrash); }
  bool needs(Topic topic) const override { return is_about<wire::RoleChanged>(topic); }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kCrash) {
      servers_.erase(event.node);
    } else if (const auto* change = payload_as<wire::RoleChanged>(event)) {
      evaluated();
      judge(event, *change);
    }
  }

 private:
  struct Server {
    uint64_t term = 0;
    Role role = Role::kFollower;
    uint32_t leader = 0;  // that it has known in this term
    bool led = false;     // this term
    Fact fact;
  };

  void judge(const TraceEvent& event, const wire::RoleChanged& change) {
    Server& server = servers_[event.node];
    const Server before = server;
    const auto role = static_cast<Role>(change.role());
    Fact here = fact(
        event,
        fmt::format("is {} in term {}{}", to_string(role), change.term(),
                    change.leader() == 0 ? "" : fmt::format(" of leader n{}", change.leader())));
    const bool same_term = before.term == change.term();
    if (!same_term) server = Server{.term = change.term()};
    server.role = role;
    server.fact = here;
    if (change.leader() != 0) server.leader = change.leader();
    server.led = server.led || role == Role::kLeader;
    const std::string wrong = wrong_with(before, same_term, role, change.leader());
    if (wrong.empty()) return;
    std::vector<Fact> facts;
    if (!before.fact.text.empty()) facts.push_back(before.fact);
    facts.push_back(std::move(here));
    violate(event, fmt::format("in term {} {} {}", change.term(), server_name(event.node), wrong),
            std::move(facts),
            {.actual = wrong,
             .expected = "in a term one leader, who was a candidate first, and leads it once"});
  }

  static std::string wrong_with(const Server& before, bool same_term, Role role, uint32_t leader) {
    const bool leads = role == Role::kLeader;
    if (leads && (!same_term || before.role != Role::kCandidate)) {
      return "leads, and was no candidate";
    }
    if (!same_term) return {};
    if (before.leader != 0 && leader != 0 && before.leader != leader) {
      return fmt::format("takes n{} for the leader after n{}", leader, before.leader);
    }
    if (before.led && role == Role::kCandidate) return "runs for a term that it has led";
    return {};
  }

  std::map<NodeId, Server> servers_;  // those that are up
};

// A leader begins its term with an entry of its own (§6.4): it sends that first, or what follows
// it if there was nobody to send it to. Nothing that it has found in its log is committed before
// that, and no query beside the log is answered; were it to wait for a command, nobody might ever
// send one.
class TermBegins final : public Checker {
 public:
  TermBegins() : Checker("TermBegins") {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  bool needs(Topic topic) const override { return is_about<wire::AppendEntries>(topic); }
  void on_event(const TraceEvent& event) override {
    const auto* append = payload_as<wire::AppendEntries>(event);
    if (append == nullptr || append->term() < begun_) return;
    const int entries = append->entries_size();
    const uint64_t last = entries > 0 ? append->entries(entries - 1).term() : append->prev().term();
    if (append->term() > begun_) {
      begun_ = append->term();
      evaluated();
      first_send_ = fact(event, "sends its first AppendEntries of that term");
    }
    // A leader that was slow to take its first step sends a heartbeat that is due, and then its
    // entry, at the same instant.
    if (!first_send_) return;
    if (event.time == first_send_->time) {
      if (last == append->term()) first_send_.reset();
      return;
    }
    violate(event,
            fmt::format("{} began to lead term {} without an entry of that term",
                        server_name(event.node), append->term()),
            {*first_send_},
            {.actual = "its log ends with an entry of an earlier term",
             .expected =
                 fmt::format("an entry of term {}, with which the leader begins", append->term())});
  }

 private:
  uint64_t begun_ = 0;              // the latest term of which anything was sent
  std::optional<Fact> first_send_;  // of that term, until an entry of the term has been sent
};

}  // namespace

std::unique_ptr<Checker> make_term_mono(std::shared_ptr<ServerLogs> logs) {
  return std::make_unique<TermMono>(std::move(logs));
}
std::unique_ptr<Checker> make_leader_append_only(std::shared_ptr<ServerLogs> logs) {
  return std::make_unique<LeaderAppendOnly>(std::move(logs));
}
std::unique_ptr<Checker> make_commit_mono() { return std::make_unique<CommitMono>(); }
std::unique_ptr<Checker> make_term_begins() { return std::make_unique<TermBegins>(); }
std::unique_ptr<Checker> make_role_changes() { return std::make_unique<RoleChanges>(); }

}  // namespace seedbed::raft
