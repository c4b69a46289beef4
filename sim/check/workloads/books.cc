#include "sim/check/workloads/books.h"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/entry_fact.h"
#include "sim/history/books.h"

namespace seedbed {
namespace {

// An account as an auditor finds it.
struct Audited {
  std::optional<int64_t> holds;
  std::optional<std::vector<BookEntry>> book;  // nothing: it was not read, or holds something else
};
using Audit = std::map<std::string, Audited, std::less<>>;

std::vector<BookEntry> entries_in(const History& history, const Step& step) {
  std::vector<BookEntry> entries;
  for (const ValueId element : history.elements(step)) {
    const std::optional<BookEntry> entry = book_entry_from(history.text(element));
    if (entry) entries.push_back(*entry);
  }
  return entries;
}

// Whoever has no value yet is as it was opened.
Audit audit_by(const History& history, const Entry& entry) {
  Audit audit;
  if (!entry.ok()) return audit;
  for (const Step& step : history.steps(entry)) {
    const std::string_view key = history.text(step.key);
    if (key.starts_with(kBook)) {
      audit[std::string(key.substr(kBook.size()))].book = entries_in(history, step);
    } else if (step.kind == StepKind::kRead) {
      const bool is_there = step.found == Found::kValue;
      audit[std::string(key)].holds =
          is_there ? amount_from(history.text(step.value)) : opening_balance(key);
    }
  }
  return audit;
}

int64_t sum(const std::vector<BookEntry>& book) {
  int64_t sum = 0;
  for (const BookEntry& entry : book) sum += entry.amount;
  return sum;
}

int64_t sum_with(const Audited& account, std::string_view other) {
  int64_t sum = 0;
  for (const BookEntry& entry : *account.book) sum += entry.other == other ? entry.amount : 0;
  return sum;
}

struct BookError {
  std::string sentence;
  std::vector<std::string> accounts;
};

std::vector<BookError> errors_of(const Audit& audit, const std::string& name,
                                 const Audited& account) {
  std::vector<BookError> errors;
  const int64_t written = opening_balance(name) + sum(*account.book);
  if (account.holds != written) {
    errors.push_back(
        {fmt::format("{} holds {}, and its book says {}", name, account.holds.value_or(0), written),
         {name}});
  }
  for (const auto& [other, its] : audit) {
    if (!its.book || other <= name) continue;
    const int64_t here = sum_with(account, other);
    const int64_t there = sum_with(its, name);
    if (here + there == 0) continue;
    errors.push_back(
        {fmt::format("the book of {} has {:+} with {}, and that of {} has {:+} with {}", name, here,
                     other, other, there, name),
         {name, other}});
  }
  if (*account.holds < 0 && name != kInterest) {
    errors.push_back({fmt::format("the account {} holds {}", name, *account.holds), {name}});
  }
  return errors;
}

}  // namespace

void BooksChecker::judge(const History& history) {
  for (const Entry& entry : history.entries()) {
    const Audit audit = audit_by(history, entry);
    for (const auto& [name, account] : audit) {
      if (!account.holds || !account.book) continue;
      evaluated();
      for (BookError& error : errors_of(audit, name, account)) {
        const Fact found = entry_fact(entry, fmt::format("found that {}", error.sentence));
        conclude(CheckStatus::kViolation, error.sentence, {found}, entry.returned,
                 {.actual = error.sentence,
                  .expected = "each payment in both books, and the sum of them in the account",
                  .keys = std::move(error.accounts)});
        if (violated()) return;
      }
    }
  }
}

}  // namespace seedbed
