// The weakness 2PC-W2, as clients see it.
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "protocols/two_phase_commit/checks/invariants.h"
#include "sim/check/cause_index.h"
#include "sim/check/excused.h"
#include "sim/check/run_history.h"
#include "sim/check/workloads/accessed_keys.h"
#include "sim/history/books.h"
#include "sim/history/customers.h"

namespace seedbed::two_phase_commit {
namespace {

// Findings name an account, not the key of its book.
std::vector<std::string> data_in(std::vector<std::string> stored_keys) {
  for (std::string& key : stored_keys) {
    if (key.starts_with(kBook)) key.erase(0, kBook.size());
  }
  return stored_keys;
}

// True if the operation writes rows according to other rows that it reads.
bool derives_rows(const Operation& operation) {
  const std::string& function = operation.function;
  return function == kClaim || function == kRefer || function == kDeleteCustomer;
}

class ExcusedByOperator final : public ExcusedChecker {
 public:
  ExcusedByOperator(std::unique_ptr<Checker> inner, LedgerPtr ledger)
      : ExcusedChecker(std::move(inner)), ledger_(std::move(ledger)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kInvoke, EventKind::kReturn, EventKind::kDurable,
                      EventKind::kStart)
        .with(EventKind::kReached);
  }
  void share(const std::shared_ptr<RunHistory>& history) override {
    ExcusedChecker::share(history);
    history_ = history;
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kReached) {
      if (event.name == "two_phase_commit.decided_by_order") orders_.push_back(fact(event, ""));
      return;
    }
    ledger_->follow(event);
    ExcusedChecker::on_event(event);
    if (event.kind == EventKind::kInvoke || event.kind == EventKind::kReturn) {
      history_->follow(event);
    }
  }

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override {
    if (!damage_) index_damage();
    const Excuse* excuse = damage_->latest_before(broken);
    return excuse == nullptr ? std::nullopt : std::optional(*excuse);
  }

  void index_damage() {
    damage_.emplace();
    for (const OperatorDecision& decision : ledger_->operator_decisions()) {
      if (!ledger_->contradicts_coordinator(decision.deed)) continue;
      const Fact cause = order_behind(decision.deed);
      damage_->add(data_in(decision.keys), cause.event,
                   {.weakness = "2PC-W2",
                    .because = fmt::format("an operator had decided {} against its coordinator",
                                           to_string(decision.deed.id)),
                    .facts = {cause}});
    }
    spread_damage();
  }

  // Clients can see an operator's decision before it is durable, so it counts from the order on.
  Fact order_behind(const Deed& decision) const {
    Fact cause = fact_of(decision);
    for (const Fact& order : orders_) {
      if (order.event > decision.event || ledger_->name_of(order.node) != decision.node) continue;
      cause.event = order.event;
      cause.time = order.time;
    }
    return cause;
  }

  // An operation that reads a damaged row may damage each row that it touches.
  void spread_damage() {
    const History& history = history_->so_far();
    for (const Entry& entry : history.entries()) {
      if (!derives_rows(entry.operation) || entry.outcome() == Outcome::kFail) continue;
      const CheckResult access{
          .contrast = {.keys = keys_accessed(history, entry)},
          .event = entry.outcome() == Outcome::kOk ? entry.returned : kLastEvent};
      const Excuse* excuse = damage_->latest_before(access);
      if (excuse == nullptr) continue;
      const EventIndex since = std::max(entry.invoked, excuse->facts.front().event);
      damage_->add(access.contrast.keys, since, *excuse);
    }
  }

  static constexpr EventIndex kLastEvent{std::numeric_limits<uint64_t>::max()};

  LedgerPtr ledger_;
  std::shared_ptr<RunHistory> history_ = std::make_shared<RunHistory>();
  std::vector<Fact> orders_;                  // when participants carried out an operator's order
  std::optional<CauseIndex<Excuse>> damage_;  // built for the first violation
};

}  // namespace

std::unique_ptr<Checker> make_excused(std::unique_ptr<Checker> inner, LedgerPtr ledger) {
  return std::make_unique<ExcusedByOperator>(std::move(inner), std::move(ledger));
}

}  // namespace seedbed::two_phase_commit
