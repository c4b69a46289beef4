// Constraints: whether rows refer to customers who are there, and whether each of these has an
// address of its own (sim/history/customers.h; the workload "foreign_keys").
//
//   ForeignKeysChecker references("ForeignKeys");
//   UniqueChecker addresses("Unique");
//   GoneChecker gone("Gone");
//
// They are functions of the history alone, whatever store is behind it.
#pragma once

#include "sim/check/history_checker.h"
#include "sim/history/history.h"

namespace seedbed {

// No transaction finds a row that refers to a customer, and finds that there is no such customer.
// Evaluates references that were read together with their customers.
class ForeignKeysChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

// No two customers have the same address: no transaction finds that, and no two of them are told
// that it is theirs, unless the first can have lost it in between. Evaluates addresses that were
// read, and those that were given out.
class UniqueChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

// What a delete has ended is gone until somebody brings it back: references to the customer, and
// what the row referred to. Neither a read finds it, nor is anything refused because of it. So it
// asks for fresh reads. Evaluates references and addresses that were found, and refusals.
class GoneChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

}  // namespace seedbed
