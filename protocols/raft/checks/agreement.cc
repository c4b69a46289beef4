// ReplicasAgree: once the faults are over, all members of the cluster come to the same state.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/raft/checks/configurations.h"
#include "protocols/raft/checks/due_entries.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/check/text.h"
#include "sim/core/limits.h"

namespace seedbed::raft {
namespace {

// At the end, every healed member has applied the entries that it had time to
// apply, and the leader is not a removed server. Servers that were removed,
// were never added, or are cut off from the leader are exempt.
class ReplicasAgree final : public Checker, public WorkMeter {
 public:
  ReplicasAgree(const std::vector<NodeId>& founders, Duration grace, Duration settle)
      : Checker("ReplicasAgree"), entries_(grace, settle), configurations_(founders) {}

  EventKinds interests() const override {
    return DueEntries::interests().with(EventKind::kCut).with(EventKind::kSend);
  }
  bool needs(Topic topic) const override {
    if (topic.kind == EventKind::kSend) return is_about<wire::InstallSnapshotResponse>(topic);
    return is_about<wire::Applied, wire::Restored, wire::RoleChanged, wire::ConfigurationChanged>(
        topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) {
      const auto* response = payload_as<wire::InstallSnapshotResponse>(event);
      if (response != nullptr) snapshot_bytes_[event.node] = response->offset();
      return;
    }
    entries_.follow(event);
    configurations_.follow(event);
    if (event.kind == EventKind::kCrash) {
      leads_ = leads_ && event.node != leader_;
    } else if (event.kind == EventKind::kHeal) {
      healed_ = true;
    } else if (event.kind == EventKind::kCut) {
      cut_.insert({event.node, event.peer});
    } else if (event.kind == EventKind::kEnd) {
      cut_off_ = event.value != static_cast<uint64_t>(RunEnd::kCompleted);
    } else if (event.kind == EventKind::kProbe) {
      learn_leader(event);
    }
  }

  // True if a member leads, no change of membership is in progress, and every member that the check
  // will judge has applied all that any server has.
  bool has_settled() const override {
    if (!healed_ || !leader_ || !leads_) return false;
    const Configuration& cluster = configurations_.latest_committed();
    if (!cluster.is_member(*leader_) || cluster.is_joint()) return false;
    if (configurations_.in_force(*leader_) != cluster) return false;
    return std::ranges::all_of(cluster.members(), [&](NodeId server) {
      return !entries_.expects(server) || !is_linked(server) ||
             entries_.applied_by(server).index == entries_.latest();
    });
  }

  // A follower that waits for a snapshot advances by its bytes.
  WorkLeft work_left() const override {
    WorkLeft left{.unit = "missing entries"};
    for (const NodeId server : configurations_.latest_committed().members()) {
      if (!entries_.expects(server) || !is_linked(server)) continue;
      left.amount += entries_.latest() - entries_.applied_by(server).index;
      const auto received = snapshot_bytes_.find(server);
      if (received != snapshot_bytes_.end()) left.steps_done += received->second;
    }
    return left;
  }

  void finish() override {
    if (!healed_ || cut_off_) {
      conclude(CheckStatus::kInconclusive,
               healed_ ? "the run was cut off before the replicas could agree"
                       : "the run ended before its faults were healed");
      return;
    }
    const Configuration& cluster = configurations_.latest_committed();
    if (leader_ && leads_ && !cluster.is_member(*leader_)) {
      conclude(CheckStatus::kLiveness,
               fmt::format("{} leads on, and is no member of {} any more", server_name(*leader_),
                           to_string(cluster)),
               {}, entries_.end(),
               {.actual = fmt::format("{} leads", server_name(*leader_)),
                .expected = fmt::format("a leader out of {}", to_string(cluster))});
      return;
    }
    std::map<LogIndex, NodeId> seen;  // the first server found at each applied index
    for (const NodeId server : cluster.members()) {
      if (!entries_.expects(server) || !is_linked(server)) continue;
      evaluated();
      if (entries_.applied_by(server).index < entries_.due()) return lags(server);
      const auto [other, first] = seen.emplace(entries_.applied_by(server).index, server);
      if (!first) compare(other->second, server);
    }
  }

 private:
  void learn_leader(const TraceEvent& event) {
    const auto* change = payload_as<wire::RoleChanged>(event);
    if (change == nullptr) return;
    if (change->role() != static_cast<uint32_t>(Role::kLeader)) {
      leads_ = leads_ && event.node != leader_;
    } else if (change->term() >= term_) {
      term_ = change->term();
      leader_ = event.node;
      leads_ = true;
    }
  }

  bool is_linked(NodeId server) const {
    return !leader_ || (!cut_.contains({server, *leader_}) && !cut_.contains({*leader_, server}));
  }

  Fact last_state(NodeId server) const {
    const DueEntries::Applied& applied = entries_.applied_by(server);
    return {applied.event, applied.time, server,
            applied.index == 0
                ? fmt::format("{} starts, and applies nothing from then on", server_name(server))
                : fmt::format("{} last came to index {}", server_name(server), applied.index)};
  }

  void lags(NodeId server) {
    const LogIndex index = entries_.applied_by(server).index;
    const Fact at_the_end{entries_.end(), entries_.ended_at(), server,
                          fmt::format("{} still lacks entries", server_name(server))};
    conclude(CheckStatus::kLiveness,
             fmt::format("{} was healed and had the time to apply {} entries, and has applied {}",
                         server_name(server), entries_.due(),
                         index == 0 ? "none since it was started" : fmt::format("{}", index)),
             {last_state(server), at_the_end}, entries_.end(),
             {.actual = fmt::format("{} has applied {} entries", server_name(server), index),
              .expected = fmt::format("{} entries, as the others have", entries_.due())});
  }

  void compare(NodeId one, NodeId other) {
    if (entries_.applied_by(one).state_hash == entries_.applied_by(other).state_hash) return;
    std::vector<Fact> facts{last_state(one), last_state(other)};
    std::sort(facts.begin(), facts.end(),
              [](const Fact& a, const Fact& b) { return a.event < b.event; });
    const EventIndex last = facts.back().event;
    conclude(CheckStatus::kViolation,
             fmt::format("{} and {} came to different states by the same {} entries",
                         server_name(one), server_name(other), entries_.applied_by(one).index),
             std::move(facts), last,
             {.actual = "two states; StateMachineSafety names the entry at which they diverged",
              .expected = "one state: the entries are the same"});
  }

  DueEntries entries_;
  ConfigurationsSeen configurations_;
  std::set<std::pair<NodeId, NodeId>> cut_;    // from, to
  std::map<NodeId, uint64_t> snapshot_bytes_;  // that each server has of the last one sent to it
  std::optional<NodeId> leader_;               // of the latest term
  uint64_t term_ = 0;
  bool leads_ = false;  // leader_ is still the leader
  bool healed_ = false;
  bool cut_off_ = false;
};

}  // namespace

std::unique_ptr<Checker> make_replicas_agree(const std::vector<NodeId>& founders, Duration grace,
                                             Duration settle) {
  return std::make_unique<ReplicasAgree>(founders, grace, settle);
}

}  // namespace seedbed::raft
