// Consistency checkers for the TPC-C-like workload "orders" (sim/history/orders.h).
//
//   OrdersChecker orders("Orders");
//   AsAskedChecker asked("AsAsked");
//
// Both depend only on the history, so they apply to any store.
#pragma once

#include "sim/check/history_checker.h"
#include "sim/history/history.h"

namespace seedbed {

// Checks that every read sees consistent rows (shop_conditions.h): order numbers have no gaps,
// totals match payments, balances match deliveries less payments, and stock matches orders. Also
// checks that each order, delivery and payment appears exactly once after any client has observed
// it (shop_records.h), which requires fresh reads. Evaluates the rows that operations return.
class OrdersChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

// Checks that every order, delivery or payment that is read matches a request that was not refused
// and did not fail (shop_requests.h). The store only has to hide aborted writes. Evaluates the rows
// that operations return.
class AsAskedChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

}  // namespace seedbed
