#include "sim/workload/book_transactions.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/stored_values.h"
#include "sim/history/books.h"

namespace seedbed {
namespace {

using Value = Transaction::Value;

// An account and its book, as a transaction has found them and goes on to change them.
class Page {
 public:
  Page(std::string account, const Value& balance, const Value& book)
      : account_(std::move(account)), book_(book.value_or(std::string())) {
    const std::optional<int64_t> holds =
        balance ? amount_from(*balance) : opening_balance(account_);
    INVARIANT(holds.has_value(), "the account {} holds no number", account_);
    holds_ = *holds;
  }

  int64_t holds() const { return holds_; }
  const std::string& account() const { return account_; }
  void enter(const std::string& other, int64_t amount) {
    holds_ += amount;
    book_ = appended(book_, to_string(BookEntry{.other = other, .amount = amount}));
  }
  void write(Transaction& transaction) {
    transaction.write(account_, fmt::format("{}", holds_));
    transaction.write(book_of(account_), std::move(book_));
  }

 private:
  std::string account_;
  int64_t holds_ = 0;
  std::string book_;
};

// Blocks.
Result<std::vector<Page>> open(const std::vector<std::string>& accounts, Transaction& transaction) {
  std::vector<std::string> keys;
  for (const std::string& account : accounts) keys.push_back(account);
  for (const std::string& account : accounts) keys.push_back(book_of(account));
  const auto found = transaction.read(keys, Intent::kWrite);
  if (!found) return found.error();
  std::vector<Page> pages;
  for (size_t i = 0; i < accounts.size(); ++i) {
    pages.emplace_back(accounts[i], (*found)[i], (*found)[accounts.size() + i]);
  }
  return pages;
}

void post(Page& from, Page& to, int64_t amount) {
  from.enter(to.account(), -amount);
  to.enter(from.account(), amount);
}

Result<Response> run_pay(const Operation& what, Transaction& transaction) {
  auto pages = open({what.key, what.argument, std::string(kFees)}, transaction);
  if (!pages) return pages.error();
  Page& from = pages->front();
  if (from.holds() < what.amount + kFee) return Response::insufficient();
  post(from, (*pages)[1], what.amount);
  post(from, pages->back(), kFee);
  for (Page& page : *pages) page.write(transaction);
  return Response::done();
}

Result<Response> run_pay_interest(const Operation& what, Transaction& transaction) {
  auto pages = open({std::string(kInterest), what.key}, transaction);
  if (!pages) return pages.error();
  const int64_t interest = pages->back().holds() / kInterestPart;
  if (interest == 0) return Response::done();
  post(pages->front(), pages->back(), interest);
  for (Page& page : *pages) page.write(transaction);
  return Response::done();
}

}  // namespace

bool concerns_books(const Operation& what) {
  return what.function == kPay || what.function == kPayInterest;
}

Result<Response> carry_out_in_books(const Operation& what, Transaction& transaction) {
  if (what.function == kPay) return run_pay(what, transaction);
  CHECK(what.function == kPayInterest);
  return run_pay_interest(what, transaction);
}

}  // namespace seedbed
