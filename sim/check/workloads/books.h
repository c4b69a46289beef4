// Books: whether a bank can account for every amount (sim/history/books.h; the workload "books").
//
//   BooksChecker books("Books");
//
// It is a function of the history alone, whatever store is behind it.
#pragma once

#include "sim/check/history_checker.h"
#include "sim/history/history.h"

namespace seedbed {

// Whoever reads accounts and their books finds that each account holds what its book says, that
// what one has paid another has got, and that no account of a customer holds less than nothing.
// Evaluates accounts that were read with their books.
class BooksChecker final : public HistoryChecker {
 public:
  using HistoryChecker::HistoryChecker;

 private:
  void judge(const History& history) override;
};

}  // namespace seedbed
