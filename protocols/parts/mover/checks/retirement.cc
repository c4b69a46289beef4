// Retired: stores are shut down when they have left the routing, and only then.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/mover/checks/invariants.h"
#include "sim/core/component_event.h"

namespace seedbed::mover {
namespace {

// An election in the configuration group, and a poll of each of its members.
constexpr Duration kTimeToRetire = 3s;

class Retired final : public LedgerCheck {
 public:
  Retired(LedgerPtr ledger, const std::vector<NodeId>& servers)
      : LedgerCheck("Retired", std::move(ledger)), healthy_(servers.begin(), servers.end()) {
    evaluated();  // a run may retire no store
  }

  EventKinds interests() const override {
    return LedgerCheck::interests()
        .with(EventKind::kSend)
        .with(EventKind::kStart)
        .with(EventKind::kHeal)
        .with(EventKind::kOutside);
  }
  bool needs(Topic topic) const override {
    return topic.kind == EventKind::kSend || LedgerCheck::needs(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) return judge_message(event);
    if (event.kind == EventKind::kOutside) healthy_.erase(event.node);
    if (event.kind == EventKind::kHeal || (event.kind == EventKind::kStart && quiet_since_)) {
      quiet_since_ = event.time;
    }
    LedgerCheck::on_event(event);
    if (event.kind == EventKind::kReached && event.name.ends_with(kStoreStopped.text())) {
      judge_stop(event);
    }
  }

  void on_record(const TraceEvent&, const Decision&) override {
    const Routing& routing = ledger().config().routing();
    for (StoreId store = 1; store <= ledger().stores(); ++store) {
      if (routing.ring.contains(store) || routing.next.contains(store)) {
        routed_.insert(store);
        left_.erase(store);
      } else if (routed_.erase(store) > 0 &&
                 ledger().ownership(store).stage == movable::Stage::kDropped) {
        left_[store] = ledger().last_record();
      }
    }
  }

 private:
  void judge_stop(const TraceEvent& event) {
    evaluated();
    for (StoreId store = 1; store <= ledger().stores(); ++store) {
      const WatchedStore& stopped = ledger().store(store);
      if (left_.contains(store) || !within_component(stopped.name, event)) continue;
      const std::string actual = fmt::format("n{} shuts {} down", number(event.node), stopped.name);
      const Fact stop = fact(event, actual);
      violate_in_move(event, actual + " before that store has left the routing",
                      {stopped.changed, stop},
                      {.actual = actual,
                       .expected = "the store runs until the change is over, cleanup included",
                       .decided = stop});
    }
  }

  void judge_message(const TraceEvent& event) {
    const Duration allowed = kTimeToRetire + ledger().watched().extra_time;
    if (!quiet_since_ || event.time - *quiet_since_ <= allowed || has_failed_) return;
    for (const auto& [store, left] : left_) {
      const std::string& name = ledger().store(store).name;
      if (event.time - left.time <= allowed || !within_component(name, event)) continue;
      if (!can_learn_routing(event.node)) continue;
      has_failed_ = true;
      const std::string actual = fmt::format("n{} still runs {}", number(event.node), name);
      conclude(CheckStatus::kLiveness,
               fmt::format("{}, {} ms after that store left the routing", actual,
                           (event.time - left.time) / 1ms),
               {left, fact(event, "sends a message of " + name)}, event.index,
               {.actual = actual, .expected = "the store is shut down", .decided = left});
    }
  }

  bool can_learn_routing(NodeId server) const {
    const std::vector<NodeId>& members = ledger().watched().config_members;
    const auto is_healthy = [this](NodeId node) { return healthy_.contains(node); };
    return is_healthy(server) &&
           2 * std::count_if(members.begin(), members.end(), is_healthy) > std::ssize(members);
  }

  std::set<NodeId> healthy_;         // servers that have no lasting fault
  std::optional<Time> quiet_since_;  // the healing, or the latest restart after it
  std::set<StoreId> routed_;
  std::map<StoreId, Fact> left_;  // the record by which an emptied store left the routing
  bool has_failed_ = false;
};

}  // namespace

std::unique_ptr<Checker> make_retired(LedgerPtr ledger, const std::vector<NodeId>& servers) {
  if (!ledger->watched().retires_stores) return nullptr;
  return std::make_unique<Retired>(std::move(ledger), servers);
}

}  // namespace seedbed::mover
