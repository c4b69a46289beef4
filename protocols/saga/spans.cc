#include "protocols/saga/spans.h"

#include <utility>

#include "protocols/saga/checks/transfers.h"

namespace seedbed::saga {
namespace {

class SpansOfBank final : public EventSink {
 public:
  SpansOfBank(const Places& places, std::function<void(const Span& span)> went_on)
      : transfers_(std::make_shared<Disks>(places)), went_on_(std::move(went_on)) {}

  EventKinds interests() const override { return Transfers::interests().with(EventKind::kEnd); }

  void on_event(const TraceEvent& event) override {
    transfers_.follow(event);
    if (event.kind != EventKind::kEnd) return;
    for (const Journey& journey : transfers_.journeys()) {
      went_on_({.what = "money on its way",
                .begin = journey.begun.time,
                .end = journey.over ? journey.over->time : event.time,
                .over = journey.over.has_value()});
    }
    for (const BalancesRead& read : transfers_.reads()) {
      if (adds_up(read)) continue;
      went_on_({.what = "sum without it", .begin = read.invoked.time, .end = read.returned.time});
    }
  }

 private:
  // A read of accounts that exchange money with other accounts has no fixed sum, and counts as
  // correct.
  bool adds_up(const BalancesRead& read) const {
    int64_t gained = 0;
    for (const Balance& balance : read.balances) {
      gained += balance.amount - opening_balance(balance.account);
    }
    return gained == 0 || !transfers_.closed(read.balances);
  }

  Transfers transfers_;
  std::function<void(const Span& span)> went_on_;
};

}  // namespace

std::unique_ptr<EventSink> make_spans_of_bank(const Places& places,
                                              std::function<void(const Span& span)> went_on) {
  return std::make_unique<SpansOfBank>(places, std::move(went_on));
}

}  // namespace seedbed::saga
