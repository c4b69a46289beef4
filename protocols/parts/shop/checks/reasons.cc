#include "protocols/parts/shop/checks/reasons.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/shop/business.h"
#include "protocols/parts/shop/checks/effects.h"
#include "protocols/parts/shop/order.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"
#include "sim/history/history.pb.h"
#include "sim/history/purchases.h"

namespace seedbed::saga {
namespace {

class TrueReason final : public Checker {
 public:
  TrueReason(DisksPtr disks, ClockBounds clocks, AbortCauses causes)
      : Checker("TrueReason"),
        disks_(std::move(disks)),
        clocks_(std::move(clocks)),
        causes_(causes) {}

  EventKinds interests() const override {
    return ClockBounds::with_interests(ShopDisks::interests()
                                           .with(EventKind::kInvoke)
                                           .with(EventKind::kReturn)
                                           .with(EventKind::kFault)
                                           .with(EventKind::kFaultBegin));
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kFault) {
      if (event.bytes == "saga.impatient") shortened_at_ = event.time;
    } else if (event.kind == EventKind::kFaultBegin && event.name == "early_timeout") {
      if (disks_->places().is_orchestrator(event.node)) shortened_at_ = event.time;
    } else if (event.kind == EventKind::kInvoke) {
      invoked_.try_emplace(event.id, event.time);
    } else if (event.kind == EventKind::kReturn) {
      judge_answer(event);
    } else {
      clocks_.follow(event);
      disks_->follow(event);
      for (const Committed& committed : disks_->commits().since(next_)) {
        evaluated();
        if (committed.service == kProvider) judge_charge(event, committed);
      }
    }
  }

 private:
  void judge_answer(const TraceEvent& event) {
    const auto* answer = payload_if<history::Operation>(event);
    if (answer == nullptr || outcome_from(event.value) != seedbed::Outcome::kOk) return;
    evaluated();
    if (answer->output() == kShipped) return;
    const std::string saga = to_string(saga_of_operation(event.id));
    const std::string flaw = flaw_of(event, saga, answer->output());
    if (!flaw.empty())
      report(event, saga, fmt::format("is aborted with \"{}\"", answer->output()), flaw);
  }

  // Says why `reason`, which a client receives in the event `answer`, is false. Empty if it is
  // true.
  std::string flaw_of(const TraceEvent& answer, const std::string& saga, std::string_view reason) {
    if (reason == "cancelled")
      return answer.name == kOrderInHaste ? "" : "its customer never cancelled it";
    if (reason == "it took too long") {
      const Time invoked = invoked_[answer.id];
      const bool was_shortened = shortened_at_ && *shortened_at_ >= invoked;
      if (was_shortened || answer.time - invoked >= clocks_.shortest(causes_.timeout)) return {};
      return fmt::format("only {} of its {} ms have passed", (answer.time - invoked) / 1ms,
                         causes_.timeout / 1ms);
    }
    const auto has_refused = [&](std::string_view service, const char* step) {
      const services::EntryView entry = disks_->store(service).entry(saga + step);
      return entry.status == services::Status::kRefused && entry.reason == reason &&
             !reason.empty();
    };
    // Isolated judges the inventory's refusals, and judge_charge() the provider's.
    if (has_refused(kInventory, "/reserve") || has_refused(kProvider, "/charge")) return {};
    if (!has_refused(kShipping, "/book") && !has_refused(kShipping, "/dispatch"))
      return "no service has refused it for that reason";
    return causes_.undeliverable_percent > 0 ? "" : "undeliverable_percent is 0";
  }

  void judge_charge(const TraceEvent& event, const Committed& committed) {
    const std::string_view key = committed.transaction.key;
    const std::optional<SagaId> id = saga_from(key.substr(0, key.find('/')));
    const Course* course = id ? disks_->courses().find(*id) : nullptr;
    const std::optional<Order> order = course ? order_from(course->input) : std::nullopt;
    if (!order) return;
    const int64_t price = order->pieces * kPricePerPiece;
    int64_t& spent = spent_[order->customer];
    const auto [status, reason] = committed.transaction.entry;
    if (committed.before == services::Status::kDone) spent -= price;
    if (status == services::Status::kDone) {
      spent += price;
      if (causes_.declined_percent == 100)
        report(event, to_string(*id), "is charged", "declined_percent is 100");
    }
    if (status != services::Status::kRefused) return;
    if (reason == "declined" ? causes_.declined_percent > 0 : spent + price > kFunds) return;
    report(event, to_string(*id), fmt::format("is refused by the provider with \"{}\"", reason),
           fmt::format("its price is {}, its customer has {}, and declined_percent is {}", price,
                       kFunds - spent, causes_.declined_percent));
  }

  void report(const TraceEvent& event, const std::string& saga, const std::string& outcome,
              const std::string& flaw) {
    const std::string actual = fmt::format("{} {}", saga, outcome);
    Fact decided = seedbed::fact(event, actual);
    for (const auto& [record, moment] : disks_->log()) {
      if (record.kind == Kind::kTurn && to_string(record.saga) == saga)
        decided = fact(moment, "aborts " + saga);
    }
    violate(event, fmt::format("{}, but {}", actual, flaw), {seedbed::fact(event, actual)},
            {.actual = actual,
             .expected = "another outcome, because " + flaw,
             .decided = decided,
             .keys = {saga}});
  }

  DisksPtr disks_;
  ClockBounds clocks_;
  AbortCauses causes_;
  size_t next_ = 0;                      // cursor in commits()
  HashMap<uint64_t, Time> invoked_;      // by operation
  HashMap<std::string, int64_t> spent_;  // by customer
  std::optional<Time> shortened_at_;     // when a fault last shortened a deadline
};

}  // namespace

std::unique_ptr<Checker> make_true_reason(DisksPtr disks, ClockBounds clocks, AbortCauses causes) {
  return std::make_unique<TrueReason>(std::move(disks), std::move(clocks), causes);
}

}  // namespace seedbed::saga
