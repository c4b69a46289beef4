// Checks of disks, of replicas, and of the writes that are lost.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>

#include "protocols/parts/storage/invariants_checkpoint_audit.h"
#include "protocols/parts/storage/invariants_durable_state.h"
#include "protocols/redis_cluster/checks/checks.h"
#include "protocols/redis_cluster/core/state.h"
#include "protocols/redis_cluster/words.h"
#include "sim/check/excused.h"
#include "sim/history/operation.h"

namespace seedbed::redis_cluster {
namespace {

// What each node would recover now, by the events of its disk.
class Disks : public storage::CheckpointAudit {
 public:
  struct Disk {
    storage::DurableState<State> log{std::string(kLogDirectory)};
    std::string config_bytes;
    wire::Config config;
    std::vector<Position> replaced;  // the positions of datasets that a snapshot has replaced
  };

  static EventKinds interests() { return EventKinds(EventKind::kDurable, EventKind::kStart); }

  void follow(const TraceEvent& event) {
    if (std::exchange(last_event_, event.index) == event.index) return;
    Disk& disk = disks_[event.node];
    disk.log.follow(
        event,
        [&](bool same, uint64_t lsn) {
          note_checkpoint(same ? "" : disk.log.flaw(), event.node, lsn);
        },
        [&](const storage::RecordView& record) {
          ++records_;
          if (record.type != kSnapshotRecord) return;
          disk.replaced.push_back(disk.log.state().data.position());
        });
    if (disk.config_bytes == disk.log.state().config) return;
    disk.config_bytes = disk.log.state().config;
    (void)disk.config.ParseFromString(disk.config_bytes);
  }

  const Disk& of(NodeId node) { return disks_[node]; }
  size_t records() const { return records_; }

 private:
  EventIndex last_event_ = kNoEvent;
  std::map<NodeId, Disk> disks_;
  size_t records_ = 0;
};

class SyncedBeforeSent final : public GhostCheck {
 public:
  explicit SyncedBeforeSent(const CheckInputs& inputs)
      : GhostCheck(inputs),
        disks_(inputs.views->get<Disks>()),
        syncs_always_(inputs.options.appendfsync() == wire::ALWAYS) {}

  EventKinds interests() const override {
    return Ghost::interests().with(EventKind::kDurable).with(EventKind::kStart);
  }
  bool needs(Topic topic) const override {
    return Ghost::needs(topic) ||
           (topic.kind != EventKind::kReceive &&
            is_about<wire::Ping, wire::Pong, wire::FailoverAuthRequest, wire::FailoverAuthAck,
                     wire::Sync::Request, wire::Sync::Response, wire::Restore::Request,
                     wire::Restore::Response>(topic));
  }

 private:
  void check(const TraceEvent& event) override {
    if (Disks::interests().contains(event.kind)) return disks_->follow(event);
    if (event.kind == EventKind::kCrash) imports_.erase(event.node);
    if (const auto* entry = probed<wire::Entry>(event)) {
      const Position position = position_from(entry->position());
      if (entry->kind() == wire::Entry::EXPORT) exports_[event.node] = position;
      if (entry->kind() == wire::Entry::IMPORT) imports_[event.node].push_back(position);
    }
    if (event.kind != EventKind::kSend) return;
    if (const auto* ping = sent<wire::Ping>(event)) return check_gossip(event, ping->gossip());
    if (const auto* pong = sent<wire::Pong>(event)) return check_gossip(event, pong->gossip());
    if (const auto* request = sent<wire::FailoverAuthRequest>(event)) {
      return check_gossip(event, request->gossip());
    }
    if (const auto* ack = sent<wire::FailoverAuthAck>(event)) {
      const uint64_t saved = disks_->of(event.node).config.last_vote_epoch();
      if (saved >= ack->epoch()) return;
      return report(event,
                    {fmt::format("votes in epoch {} before its disk has the vote", ack->epoch()),
                     fmt::format("lastVoteEpoch {} on the disk", saved),
                     fmt::format("lastVoteEpoch {}", ack->epoch())});
    }
    if (const std::optional<Position> shown = position_in(event); shown && syncs_always_) {
      check_data(event, *shown);
    }
  }

  void check_gossip(const TraceEvent& event, const wire::Gossip& gossip) {
    const wire::Config& saved = disks_->of(event.node).config;
    if (saved.current_epoch() < gossip.current_epoch()) {
      return report(event, {"announces an epoch before its disk has it",
                            fmt::format("currentEpoch {} on the disk", saved.current_epoch()),
                            fmt::format("currentEpoch {}", gossip.current_epoch())});
    }
    for (int i = 0; i < gossip.claims().size(); ++i) {
      if (saved.claims(i).revision() >= gossip.claims(i).revision()) continue;
      return report(event,
                    {"announces a configuration before its disk has it",
                     "on the disk, " + to_string(saved.claims(i)), to_string(gossip.claims(i))});
    }
  }

  // The position that a message reveals or acknowledges.
  std::optional<Position> position_in(const TraceEvent& event) {
    if (ghost().step().answered) return ghost().step().answered->after;
    if (const auto* request = sent<wire::Sync::Request>(event)) {
      return position_from(request->position());
    }
    if (const auto* response = sent<wire::Sync::Response>(event)) {
      if (response->has_chunk()) return position_from(response->chunk().snapshot());
      if (response->entries().empty()) return std::nullopt;
      return position_from(response->entries().rbegin()->position());
    }
    if (sent<wire::Restore::Request>(event) != nullptr) return exports_[event.node];
    const auto* restored = sent<wire::Restore::Response>(event);
    std::deque<Position>& imports = imports_[event.node];
    if (restored == nullptr || !restored->is_stored() || imports.empty()) return std::nullopt;
    const Position oldest = imports.front();
    imports.pop_front();
    return oldest;
  }

  void check_data(const TraceEvent& event, Position shown) {
    const Disks::Disk& disk = disks_->of(event.node);
    const Position durable = disk.log.state().data.position();
    const auto has_it = [&](Position tip) { return ghost().streams().includes(tip, shown); };
    if (shown.offset == 0 || has_it(durable) || std::ranges::any_of(disk.replaced, has_it)) return;
    report(event, {fmt::format("reveals offset {} before its disk has it", shown.offset),
                   fmt::format("offset {} on the disk", durable.offset),
                   fmt::format("offset {}, since appendfsync is ALWAYS", shown.offset)});
  }

  std::shared_ptr<Disks> disks_;
  bool syncs_always_;
  std::map<NodeId, Position> exports_;              // the last one
  std::map<NodeId, std::deque<Position>> imports_;  // those without a response so far
};

class ReplicasMatch final : public GhostCheck {
 public:
  explicit ReplicasMatch(const CheckInputs& inputs)
      : GhostCheck(inputs),
        backlog_bytes_(static_cast<size_t>(inputs.options.backlog_bytes())),
        chunk_bytes_(static_cast<size_t>(inputs.options.chunk_bytes())) {}

  bool needs(Topic topic) const override {
    return Ghost::needs(topic) || (topic.kind == EventKind::kSend &&
                                   is_about<wire::Sync::Response, wire::Restore::Request>(topic));
  }

 private:
  void check(const TraceEvent& event) override {
    if (const auto* sync = sent<wire::Sync::Response>(event))
      check_size(event, sync->entries(), sync->chunk().data().size());
    if (const auto* keys = sent<wire::Restore::Request>(event))
      check_size(event, keys->changes(), 0);
    const Position before = ghost().step().old_position;
    if (const auto* entry = probed<wire::Entry>(event)) {
      const bool is_master = !node_of(event).layout->is_replica(event.node);
      if (!ghost().step().is_unexpected && is_master != (entry->kind() == wire::Entry::PROMOTION)) {
        return;
      }
      return report(event, {"appends to a stream that it does not lead", to_string(*entry),
                            "an entry after " + to_string(before) + ", from that stream's master"});
    }
    const auto* reached = probed<wire::Reached>(event);
    if (reached == nullptr) return;
    const GhostNode& node = node_of(event);
    if (ghost().step().is_unexpected) {
      const Streams::Record* record = ghost().streams().find(node.position);
      return report(event, {fmt::format("applies {} to another history", to_string(node.position)),
                            "a dataset at " + to_string(before),
                            record == nullptr ? "an entry that a master has appended"
                                              : "a dataset at " + to_string(record->parent) +
                                                    ", or a full resynchronization"});
    }
    if (reached->how() != wire::Reached::RECOVERED && !node.layout->is_replica(event.node)) {
      return report(event, {"replicates although it is a master", to_string(node.position),
                            "a dataset at " + to_string(before)});
    }
    if (reached->how() == wire::Reached::LOADED) check_backlog(event, before);
    check_values(event, *reached);
    if (reached->digest() == node.digest) return;
    report(event, {fmt::format("holds other keys at {} than the entries produce",
                               to_string(node.position)),
                   "another digest; options.probe_values shows the keys of each entry",
                   "the digest of the entries"});
  }

  // Only the last item of a message may go beyond the limit.
  template <class Items>
  void check_size(const TraceEvent& event, const Items& items, size_t bytes) {
    for (int i = 0; i + 1 < items.size(); ++i) bytes += items[i].ByteSizeLong();
    if (bytes <= chunk_bytes_) return;
    report(event, {"sends more than chunk_bytes in one message",
                   fmt::format("at least {} bytes", bytes), fmt::format("{} bytes", chunk_bytes_)});
  }

  void check_values(const TraceEvent& event, const wire::Reached& reached) {
    const GhostNode& node = node_of(event);
    oracle::Values values;
    for (const wire::Change& change : reached.values())
      values[change.key()] = oracle::value_of(change);
    if (reached.has_all_values()) {
      for (const auto& [key, id] : node.keys) values.try_emplace(key);
    }
    for (const auto& [key, value] : values) {
      const auto id = node.keys.find(key);
      const auto& due = ghost().version(id == node.keys.end() ? 0 : id->second).value;
      if (value == due) continue;
      return report(event,
                    {fmt::format("holds the wrong value of {} at {} ({})", key_text(key),
                                 to_string(node.position), wire::Reached::How_Name(reached.how())),
                     to_string(value),
                     to_string(due),
                     {},
                     {key}});
    }
  }

  // A full resynchronization would hide a backlog that does not work.
  void check_backlog(const TraceEvent& event, Position before) {
    const NodeId master{node_of(event).layout->claim(event.node).master()};
    if (ghost().nodes().at(master).position.stream != before.stream ||
        node_of(event).position.stream != before.stream) {
      return;
    }
    size_t bytes = 0;
    for (Position next{before.stream, before.offset + 1}; ghost().streams().find(next) != nullptr;
         ++next.offset) {
      bytes += ghost().streams().find(next)->entry.ByteSizeLong();
      if (bytes > backlog_bytes_) return;
    }
    report(event, {fmt::format("loads a snapshot, although it was only {} bytes behind", bytes),
                   "a full resynchronization", "the backlog after " + to_string(before)});
  }

  size_t backlog_bytes_;
  size_t chunk_bytes_;
};

class WaitCounts final : public GhostCheck {
 public:
  using GhostCheck::GhostCheck;

 private:
  void check(const TraceEvent& event) override {
    const auto* waited = probed<wire::Waited>(event);
    if (waited == nullptr) return;
    const Streams::Record* record = ghost().streams().find(position_from(waited->position()));
    if (record == nullptr || waited->replicas() <= record->copies.size()) return;
    Fact written = record->appended;
    written.text = "appends " + to_string(record->entry);
    report(event, {fmt::format("answers WAIT with {}, but too few replicas have the write",
                               waited->replicas()),
                   fmt::format("WAIT returns {}", waited->replicas()),
                   fmt::format("at most {}", record->copies.size()),
                   {written}});
  }
};

class WritesSurvive final : public GhostCheck {
 public:
  explicit WritesSurvive(const CheckInputs& inputs)
      : GhostCheck(inputs), visible_only_(inputs.options.visible_losses_only()) {}

 private:
  void check(const TraceEvent& event) override {
    const std::vector<Anomaly>& anomalies = ghost().anomalies();
    for (size_t i = ghost().step().old_anomalies; i < anomalies.size(); ++i) {
      const Anomaly& anomaly = anomalies[i];
      if (anomaly.cause && visible_only_ && !changes_result(anomaly)) continue;
      if (anomaly.cause && std::exchange(has_weakness_, true)) continue;
      const std::string key = key_text(anomaly.key);
      const Version& expected = ghost().version(anomaly.expected);
      const std::string found = to_string(ghost().version(anomaly.found).value);
      Fact written = expected.written;
      written.text = fmt::format("sets {} to {}", key, to_string(expected.value));
      std::vector<Fact> facts = {written,
                                 fact(event, fmt::format("answers from {} = {}", key, found))};
      const std::string message =
          fmt::format("n{} answers from {} = {}, although a reply had revealed {}",
                      number(event.node), key, found, to_string(expected.value));
      const Contrast contrast{.actual = fmt::format("{} holds {}", key, found),
                              .expected = to_string(expected.value) + ", or a later write",
                              .keys = {anomaly.key}};
      if (!anomaly.cause) {
        return violate(event, message + ", and no failover or restart explains the loss",
                       in_order(facts), contrast);
      }
      facts.push_back(anomaly.cause->fact);
      excuse_by(std::string(anomaly.cause->weakness), CheckStatus::kViolation, message,
                in_order(facts), event.index, contrast);
    }
  }

  // False if the command would have had the same reply and effect without the loss, as SET has.
  bool changes_result(const Anomaly& anomaly) const {
    const wire::Executed& command = ghost().step().answered->command;
    oracle::Values found;
    for (const Execution::Access& access : ghost().step().answered->accesses) {
      found[access.key] = ghost().version(access.held).value;
    }
    oracle::Values due = found;
    std::optional<Value>& lost = due[anomaly.key] = ghost().version(anomaly.expected).value;
    if (lost && lost->expires_at && *lost->expires_at < command.now()) lost.reset();
    const wire::Reply actual =
        oracle::execute(command.words(), command.now(), found, max_string_bytes());
    const wire::Reply expected =
        oracle::execute(command.words(), command.now(), due, max_string_bytes());
    return found != due || actual.SerializeAsString() != expected.SerializeAsString();
  }

  bool visible_only_;
  bool has_weakness_ = false;
};

class AnomalyExcuses final : public ExcusedChecker {
 public:
  AnomalyExcuses(std::unique_ptr<Checker> check, std::shared_ptr<Ghost> ghost)
      : ExcusedChecker(std::move(check)), ghost_(std::move(ghost)) {}

  EventKinds interests() const override {
    return Ghost::interests().with(EventKind::kInvoke).with(EventKind::kReturn);
  }
  bool needs(Topic topic) const override { return Ghost::needs(topic); }
  void on_event(const TraceEvent& event) override {
    ghost_->follow(event);
    ExcusedChecker::on_event(event);
  }

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override {
    for (const Anomaly& anomaly : ghost_->anomalies()) {
      if (std::ranges::count(broken.contrast.keys, anomaly.key) == 0) continue;
      if (!anomaly.cause || anomaly.reply.event > broken.event) break;
      return Excuse{std::string(anomaly.cause->weakness),
                    fmt::format("n{} lacked a write of that key", number(anomaly.reply.node)),
                    {anomaly.cause->fact}};
    }
    return std::nullopt;
  }

  std::shared_ptr<Ghost> ghost_;
};

class Probes final : public EventSink {
 public:
  Probes(const CheckInputs& inputs, std::function<void(std::string_view)> reached)
      : ghost_(inputs.ghost()),
        node_timeout_(std::chrono::milliseconds(inputs.options.node_timeout_ms())),
        reached_(std::move(reached)) {}

  EventKinds interests() const override {
    return Ghost::interests().with(EventKind::kReturn).with(EventKind::kEnd);
  }
  bool needs(Topic topic) const override { return Ghost::needs(topic); }

  void on_event(const TraceEvent& event) override {
    ghost_->follow(event);
    if (const auto& answered = ghost_->step().answered) {
      answered_[event.peer] = answered->accesses.front();
    } else if (event.kind == EventKind::kReturn) {
      auto last = answered_.extract(event.node);
      if (last.empty() || !last.mapped().written || outcome_from(event.value) != Outcome::kOk)
        return;
      reached_("redis_cluster.write_acknowledged");
      acknowledged_.push_back(std::move(last.mapped()));
    } else if (event.kind == EventKind::kEnd) {
      count_lost();
    } else {
      follow_votes(event);
      follow_waits(event);
    }
  }

 private:
  void follow_votes(const TraceEvent& event) {
    if (const auto* fail = probed<wire::Fail>(event)) declared_.emplace(event.node, fail->node());
    const auto* vote = probed<wire::Vote>(event);
    if (vote == nullptr || vote->request().is_manual()) return;
    const Layout& layout = *ghost_->nodes().at(event.node).layout;
    if (!declared_.contains({event.node, layout.claim(NodeId{vote->replica()}).master()})) {
      reached_("redis_cluster.fail_message_used");
    }
  }

  // Clients wait for half a node timeout.
  void follow_waits(const TraceEvent& event) {
    if (const auto* request = delivered<wire::Command::Request>(event)) {
      const wire::Position& write = request->last_write();
      const Streams::Record* record = ghost_->streams().find(position_from(write));
      if (record == nullptr || !record->copies.empty()) return;
      blocked_since_.try_emplace({write.stream(), write.offset()}, event.time);
    } else if (const auto* waited = probed<wire::Waited>(event)) {
      const auto since =
          blocked_since_.find({waited->position().stream(), waited->position().offset()});
      if (since != blocked_since_.end() && waited->replicas() > 0 &&
          event.time - since->second < node_timeout_ / 4) {
        reached_("redis_cluster.wait_woken");
      }
    }
  }

  void count_lost() {
    std::optional<Layout> newest;
    for (const auto& [id, node] : ghost_->nodes()) {
      if (!newest) newest = node.layout;
      if (node.layout) newest->merge(node.layout->claims());
    }
    for (const Execution::Access& write : acknowledged_) {
      const GhostNode& owner = ghost_->nodes().at(newest->owner(oracle::slot_of(write.key)));
      if (ghost_->descends(ghost_->held(owner, write.key), *write.written)) continue;
      reached_("redis_cluster.acknowledged_write_lost");
    }
  }

  std::shared_ptr<Ghost> ghost_;
  Duration node_timeout_;
  std::function<void(std::string_view)> reached_;
  std::set<std::pair<NodeId, uint32_t>> declared_;  // the nodes that each node has flagged itself
  // The arrival of each WAIT whose write no replica had yet, by that write's stream and offset.
  std::map<std::pair<uint64_t, uint64_t>, Time> blocked_since_;
  std::map<NodeId, Execution::Access> answered_;  // the last command of each client
  std::vector<Execution::Access> acknowledged_;
};

}  // namespace

std::unique_ptr<Checker> make_synced_before_sent(const CheckInputs& inputs) {
  return std::make_unique<SyncedBeforeSent>(inputs);
}
std::unique_ptr<Checker> make_checkpoint_ok(const CheckInputs& inputs) {
  return std::make_unique<storage::CheckpointOk<Disks>>(
      inputs.views->get<Disks>(), [](const Disks& disks) { return disks.records(); });
}
std::unique_ptr<Checker> make_replicas_match(const CheckInputs& inputs) {
  return std::make_unique<ReplicasMatch>(inputs);
}
std::unique_ptr<Checker> make_wait_counts(const CheckInputs& inputs) {
  return std::make_unique<WaitCounts>(inputs);
}
std::unique_ptr<Checker> make_writes_survive(const CheckInputs& inputs) {
  return std::make_unique<WritesSurvive>(inputs);
}
std::unique_ptr<Checker> excuse_anomalies(std::unique_ptr<Checker> check,
                                          const CheckInputs& inputs) {
  return std::make_unique<AnomalyExcuses>(std::move(check), inputs.ghost());
}
std::unique_ptr<EventSink> make_probes(const CheckInputs& inputs,
                                       std::function<void(std::string_view)> reached) {
  return std::make_unique<Probes>(inputs, std::move(reached));
}

}  // namespace seedbed::redis_cluster
