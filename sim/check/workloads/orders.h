// Orders: whether a shop with warehouses knows what it has sold, and to whom (sim/history/orders.h;
// the workload "orders").
//
//   OrdersChecker orders("Orders");
//   AsAskedChecker asked("AsAsked");
//
// They are functions of the history alone, whatever store is behind it.
#pragma once

#include "sim/check/history_checker.h"
#include "sim/history/history.h"

namespace seedbed {

// Whoever looks at the shop finds its rows in agreement (shop_conditions.h): orders are numbered
// without gaps, sums are those of payments, customers owe what they have got and not paid, and what
// left the stock was ordered. And each order, delivery and payment is there once, from the moment
// on at which anybody knows of it (shop_records.h). So it asks for fresh reads. Evaluates what
// operations tell that they have read.
class OrdersChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

// Whatever order, delivery or payment anybody finds, somebody has asked for it as it is, and was
// neither refused nor told that it failed (shop_requests.h). That asks of a store only that it does
// not show what is aborted. Evaluates the same.
class AsAskedChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

}  // namespace seedbed
