// The classifier of MIG-W1.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "protocols/parts/mover/checks/invariants.h"
#include "protocols/parts/mover/coordinator.h"
#include "protocols/parts/mover/words.h"
#include "sim/check/facts.h"
#include "sim/core/component_event.h"
#include "sim/core/limits.h"

namespace seedbed::mover {
namespace {

class UnreachableLeader final : public LedgerCheck {
 public:
  UnreachableLeader(std::unique_ptr<Checker> inner, LedgerPtr ledger, Leads leads, Stall stall)
      : LedgerCheck(inner->name(), std::move(ledger)),
        inner_(std::move(inner)),
        wanted_(inner_->interests()),
        leads_(std::move(leads)),
        stall_(stall) {}

  EventKinds interests() const override {
    return wanted_.with(EventKind::kDurable)
        .with(EventKind::kProbe)
        .with(EventKind::kReached)
        .with(EventKind::kCrash)
        .with(EventKind::kOutside)
        .with(EventKind::kEnd);
  }
  bool needs(Topic /*topic*/) const override { return true; }

  void on_event(const TraceEvent& event) override {
    LedgerCheck::on_event(event);
    if (wanted_.contains(event.kind)) inner_->on_event(event);
    // A leader that is cut off from its own group steps down, and is forgotten below.
    if (event.kind == EventKind::kOutside && event.name == "cut off") {
      cut_off_[event.node] = fact(event, "has lost links to other servers for good");
    }
    if (event.kind == EventKind::kEnd && event.value == static_cast<uint64_t>(RunEnd::kTimeLimit)) {
      timed_out_ = event.index;
    }
    if (event.kind == EventKind::kCrash) {
      std::erase_if(leaders_, [&](const auto& leader) { return leader.second == event.node; });
    }
    const std::optional<bool> leads =
        event.kind == EventKind::kProbe ? leads_(event) : std::nullopt;
    if (!leads) return;
    const std::string component(event.name.substr(0, event.name.find(kComponentSeparator)));
    if (*leads) {
      leaders_.emplace(component, event.node);
    } else {
      leaders_.erase({component, event.node});
    }
  }

  void finish() override {
    inner_->finish();
    CheckResult found = inner_->result();
    evaluated(found.evaluated);
    // A follower may have answered one read of a client whose writes never get through.
    if (found.status == CheckStatus::kPass && stall_ == Stall::kOfClients &&
        timed_out_ != kNoEvent && unreachable_leader() != nullptr) {
      found.status = CheckStatus::kLiveness;
      found.message = "the clients had not finished when the time was over";
      found.event = timed_out_;
    }
    if (found.status == CheckStatus::kPass) return;
    const Leader* leader =
        found.status != CheckStatus::kInconclusive ? unreachable_leader() : nullptr;
    if (leader == nullptr) {
      return conclude(found.status, std::move(found.message), std::move(found.facts), found.event,
                      std::move(found.contrast));
    }
    found.facts.push_back(cut_off_.at(leader->second));
    excuse_by(std::string(kUnreachableLeader), found.status,
              fmt::format("{}; n{} still leads {}, but some nodes cannot reach it", found.message,
                          number(leader->second), leader->first),
              in_order(std::move(found.facts)), found.event, std::move(found.contrast));
  }

 private:
  using Leader = std::pair<std::string, NodeId>;  // a component, and a server that leads it

  const Leader* unreachable_leader() const {
    const auto found = std::find_if(leaders_.begin(), leaders_.end(), [&](const Leader& leader) {
      return cut_off_.contains(leader.second) && is_needed(leader.first);
    });
    return found == leaders_.end() ? nullptr : &*found;
  }

  bool is_needed(const std::string& component) const {
    const Move& move = ledger().config().move();
    if (component == kConfigComponent) {
      return stall_ == Stall::kOfMoves || (stall_ == Stall::kOfClients && move.may_pause_writes());
    }
    StoreId store = 1;
    while (ledger().store(store).name != component) ++store;
    if (stall_ == Stall::kOfBackups) return inner_->result().contrast.system == component;
    if (stall_ == Stall::kOfClients) return ledger().config().routing().needs(store);
    return move.phase != Phase::kIdle && (store == move.route.source || store == move.route.target);
  }

  std::unique_ptr<Checker> inner_;
  EventKinds wanted_;  // by `inner_`
  Leads leads_;
  Stall stall_;
  EventIndex timed_out_ = kNoEvent;  // the end of a run that was cut off
  std::set<Leader> leaders_;
  std::map<NodeId, Fact> cut_off_;
};

}  // namespace

std::unique_ptr<Checker> excuse_unreachable_leader(std::unique_ptr<Checker> inner, LedgerPtr ledger,
                                                   Leads leads, Stall stall) {
  return std::make_unique<UnreachableLeader>(std::move(inner), std::move(ledger), std::move(leads),
                                             stall);
}

}  // namespace seedbed::mover
