// The check WithinStock, which uses only the clients' history.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "protocols/saga/checks/invariants.h"
#include "protocols/saga/shop/business.h"
#include "sim/check/payload.h"
#include "sim/history/history.pb.h"
#include "sim/history/purchases.h"

namespace seedbed::saga {
namespace {

class WithinStock final : public Checker {
 public:
  explicit WithinStock(int64_t pieces) : Checker("WithinStock"), pieces_(pieces) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kInvoke, EventKind::kReturn);
  }
  void on_event(const TraceEvent& event) override {
    const auto* payload = payload_if<history::Operation>(event);
    if (payload == nullptr) return;
    if (event.kind == EventKind::kInvoke) {
      asked_[event.id] = operation_from(event.name, *payload);
      return;
    }
    const auto asked = asked_.find(event.id);
    if (asked == asked_.end() || outcome_from(event.value) != Outcome::kOk) return;
    evaluated();
    if (payload->output() == kShipped) count(event, asked->second);
  }

 private:
  using Outcome = seedbed::Outcome;

  void count(const TraceEvent& event, const Operation& what) {
    const Order order{.item = what.key, .customer = what.argument, .pieces = what.amount};
    const int64_t sold = sold_[order.item] += order.pieces;
    const int64_t spent = spent_[order.customer] += order.price();
    const Fact told = seedbed::fact(event, "is told that its order is shipped");
    if (sold > pieces_) {
      violate(event,
              fmt::format("{} of {} are shipped, and there were {}", sold, order.item, pieces_),
              {told},
              {.actual = fmt::format("{} pieces shipped", sold),
               .expected = fmt::format("at most {}", pieces_)});
    }
    if (spent > kFunds) {
      violate(event, fmt::format("{} gets goods for {}, and had {}", order.customer, spent, kFunds),
              {told},
              {.actual = fmt::format("goods for {}", spent),
               .expected = fmt::format("for at most {}", kFunds)});
    }
  }

  int64_t pieces_;
  std::map<uint64_t, Operation> asked_;
  std::map<std::string, int64_t> sold_;
  std::map<std::string, int64_t> spent_;
};

}  // namespace

std::unique_ptr<Checker> make_within_stock(int64_t pieces) {
  return std::make_unique<WithinStock>(pieces);
}

}  // namespace seedbed::saga
