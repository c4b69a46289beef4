// Finishes: every logged transaction is eventually executed.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/checks/invariants.h"
#include "protocols/calvin/checks/reports.h"
#include "protocols/calvin/procedures/reference.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/core/limits.h"

namespace seedbed::calvin {
namespace {

using Kind = Report::Kind;

constexpr Duration kTimeToExecute = std::chrono::seconds(1);
constexpr uint32_t kStarvationRestarts = 6;  // restarts
constexpr Duration kTimeToRestart = std::chrono::seconds(2);

// Follows the order, and finds transactions whose restart does not come or does not help.
class RestartTracker {
 public:
  struct Pending {
    const Placed* last = nullptr;  // the execution that recorded the restart
    Time at{};                     // when the logs had the complete epoch of `last`
    Time unchanged_since{};        // no other transaction has changed its read set since then
  };

  explicit RestartTracker(Time healed_at) : healed_at_(healed_at) {}

  void add(const Placed& placed, Time at) {
    Group& group = groups_[placed.request.home];
    if (group.pending > 0) group.waited += std::max(at, healed_at_) - group.updated;
    group.updated = std::max(at, healed_at_);
    if (group.waited > kTimeToRestart && neglected_ == nullptr) neglected_ = group.last;
    if (placed.request.name.restarts > 0) group.waited = {};

    const std::string again = reference::restart_key(reference::client_of(placed.request));
    for (const auto& [key, value] : placed.changes) {
      if (key != again) {
        changed_by_[key] = placed.number;
      } else if (!value) {
        group.pending -= pending_.erase(key);
      } else {
        if (!pending_.contains(key)) ++group.pending;
        group.last = &placed;
        note_restart(pending_[key], placed, at);
      }
    }
  }

  // Restarts that are recorded and not done, by their key in the store.
  const std::map<std::string, Pending>& pending() const { return pending_; }
  // Every restart that followed one of the same operation without a change to the keys it read.
  const std::vector<Pending>& futile() const { return futile_; }
  // A restart in a partition that had pending restarts for too long in total without sequencing
  // any. Client retries can end each single wait. Null if there is none.
  const Placed* neglected() const { return neglected_; }

 private:
  // The restarts of one home partition.
  struct Group {
    size_t pending = 0;
    const Placed* last = nullptr;  // the last transaction that recorded a restart
    Time updated{};
    Duration waited{};  // with restarts pending, since healing and the last sequenced restart
  };

  void note_restart(Pending& pending, const Placed& placed, Time at) {
    const auto was_changed = [&](const std::string& key) {
      const auto by = changed_by_.find(key);
      return by != changed_by_.end() && by->second > pending.last->number;
    };
    const KeySet& reads = placed.request.footprint.reads;
    const bool is_futile = pending.last != nullptr &&
                           pending.last->request.name.number == placed.request.name.number &&
                           std::none_of(reads.begin(), reads.end(), was_changed);
    pending = {
        .last = &placed, .at = at, .unchanged_since = is_futile ? pending.unchanged_since : at};
    if (is_futile) futile_.push_back(pending);
  }

  std::map<std::string, size_t> changed_by_;  // Placed::number of the last change of each key
  std::map<std::string, Pending> pending_;
  std::vector<Pending> futile_;
  std::map<Partition, Group> groups_;
  const Placed* neglected_ = nullptr;
  Time healed_at_;
};

class Finishes final : public ReportChecker, public WorkMeter {
 public:
  explicit Finishes(ReportsPtr reports) : ReportChecker("Finishes", std::move(reports)) {}

  EventKinds interests() const override {
    return ReportChecker::interests()
        .with(EventKind::kCrash)
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kEnd);
  }

  void on_event(const TraceEvent& event) override {
    ReportChecker::on_event(event);
    switch (event.kind) {
      case EventKind::kStart:
        up_.insert(event.node);
        restarting_.erase(event.node);
        break;
      case EventKind::kCrash:
        up_.erase(event.node);
        if (healed_) restarting_.insert(event.node);
        break;
      case EventKind::kOutside: outside_.insert(event.node); break;
      case EventKind::kHeal:
        healed_ = true;
        healed_at_ = event.time;
        break;
      case EventKind::kEnd:
        end_ = event;
        end_.name = end_.bytes = {};
        end_.payload = nullptr;
        break;
      default: break;
    }
  }

  // True if every logged transaction has been executed by all healed servers, and none must
  // restart.
  bool has_settled() const override {
    if (!healed_ || !ReportChecker::has_settled() || order().has_unordered_requests()) return false;
    for (uint32_t number = 0; number < order().layout().partitions(); ++number) {
      const Epoch due = order().last_change(Partition{number}, Time::max());
      for (const NodeId server : order().layout().members(Partition{number})) {
        if (outside_.contains(server)) continue;
        if (restarting_.contains(server)) return false;
        const auto epoch = epochs_.find(server);
        if (up_.contains(server) && (epoch == epochs_.end() || epoch->second < due)) return false;
      }
    }
    return !has_restarts() || track_restarts().pending().empty();
  }

  WorkLeft work_left() const override {
    WorkLeft left{.unit = "unexecuted epochs and restarts"};
    for (uint32_t number = 0; number < order().layout().partitions(); ++number) {
      const Epoch due = order().last_change(Partition{number}, Time::max());
      for (const NodeId server : order().layout().members(Partition{number})) {
        if (!up_.contains(server) || outside_.contains(server)) continue;
        const auto epoch = epochs_.find(server);
        left.amount += due - std::min(due, epoch == epochs_.end() ? Epoch{} : epoch->second);
      }
    }
    if (has_restarts()) left.amount += track_restarts().pending().size();
    return left;
  }

  void finish() override {
    const bool quiet = healed_ && end_.value == static_cast<uint64_t>(RunEnd::kCompleted);
    if (!quiet) {
      return conclude(CheckStatus::kInconclusive, "the run ended before its faults were healed");
    }
    for (uint32_t number = 0; number < order().layout().partitions(); ++number) {
      const Epoch due = order().last_change(Partition{number}, end_.time - kTimeToExecute);
      for (const NodeId server : order().layout().members(Partition{number})) {
        if (up_.contains(server) && !outside_.contains(server)) look(server, due);
      }
    }
    check_restarts();
    for (const Placed& placed : order().transactions()) look(placed.id, placed.request.name);
  }

 private:
  void judge(const Report& report) override {
    const bool reaches_epoch = report.kind == Kind::kBegan || report.kind == Kind::kCompleted;
    if (reaches_epoch) epochs_[report.event.node] = report.epoch;
  }

  void look(NodeId server, Epoch due) {
    evaluated();
    if (epochs_[server] >= due) return;
    conclude(CheckStatus::kLiveness,
             fmt::format("n{} has executed the logs only through epoch {}, but they reach epoch {}",
                         number(server), epochs_[server], due),
             {{end_.index, end_.time, server,
               fmt::format("has executed epoch {} at the end", epochs_[server])}},
             end_.index,
             {.actual = fmt::format("epoch {}", epochs_[server]),
              .expected = fmt::format("epoch {}, where the logs end", due)});
  }

  bool has_restarts() const {
    const auto restarts = [](const Placed& placed) {
      return std::ranges::any_of(placed.changes, [](const auto& one) {
        return one.first.starts_with(reference::kRestartPrefix);
      });
    };
    return std::ranges::any_of(order().transactions(), restarts);
  }

  RestartTracker track_restarts() const {
    RestartTracker tracker(healed_at_);
    for (const Placed& placed : order().transactions()) {
      tracker.add(placed, order().complete_at(placed.id.epoch).value_or(end_.time));
    }
    return tracker;
  }

  // A client that retries hides these failures from the check Progress.
  void check_restarts() {
    if (!has_restarts()) return;
    const RestartTracker tracker = track_restarts();
    const Placed* neglected = tracker.neglected();
    for (const auto& [key, pending] : tracker.pending()) {
      if (end_.time - std::max(pending.at, healed_at_) > kTimeToRestart) neglected = pending.last;
    }
    if (neglected != nullptr) {
      return stuck(*neglected, "must restart, and no leader has sequenced it again");
    }
    for (const RestartTracker::Pending& futile : tracker.futile()) {
      if (futile.last->request.name.restarts < kStarvationRestarts) continue;
      if (futile.at - std::max(futile.unchanged_since, healed_at_) <= kTimeToRestart) continue;
      return stuck(*futile.last, "keeps restarting, though the keys that it reads do not change");
    }
  }

  void stuck(const Placed& placed, const std::string& what) {
    conclude(CheckStatus::kLiveness,
             fmt::format("{} {}", in_words(placed.id, placed.request), what),
             {fact(end_, fmt::format("{} {}", to_string(placed.id), what))}, end_.index,
             {.actual = "it " + what,
              .expected = "after healing, a restart that finds the right keys within 2 s"});
  }

  void look(const TxnId& id, const RequestName& name) {
    if (name.restarts < kStarvationRestarts) return;
    excuse_by("CAL-W2", CheckStatus::kLiveness,
              fmt::format("operation {} of c{} was sequenced {} times, because other transactions "
                          "kept changing its footprint",
                          name.number, name.client, name.restarts + 1),
              {fact(end_, fmt::format("it was last sequenced at {}", to_string(id)))}, end_.index);
  }

  std::set<NodeId> up_;
  std::set<NodeId> restarting_;  // servers that have stopped after healing, and are still down
  std::set<NodeId> outside_;     // servers that healing leaves out
  bool healed_ = false;
  Time healed_at_{};
  TraceEvent end_;
  std::map<NodeId, Epoch> epochs_;  // the last epoch that each server has reported
};

}  // namespace

std::unique_ptr<Checker> make_finishes(ReportsPtr reports) {
  return std::make_unique<Finishes>(std::move(reports));
}

}  // namespace seedbed::calvin
