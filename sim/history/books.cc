#include "sim/history/books.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

namespace seedbed {

Operation pay(std::string from, std::string to, int64_t amount) {
  return {.function = std::string(kPay),
          .key = std::move(from),
          .argument = std::move(to),
          .amount = amount};
}

Operation pay_interest(std::string account) {
  return {.function = std::string(kPayInterest), .key = std::move(account)};
}

Operation audit(std::vector<std::string> accounts) {
  accounts.emplace_back(kFees);
  accounts.emplace_back(kInterest);
  std::vector<TransactionStep> steps;
  for (const std::string& account : accounts) steps.push_back(TransactionStep::read(account));
  for (const std::string& account : accounts) {
    steps.push_back(TransactionStep::read_list(book_of(account)));
  }
  return Operation::transaction(std::move(steps));
}

std::string book_of(std::string_view account) { return fmt::format("{}{}", kBook, account); }

std::string to_string(const BookEntry& entry) {
  return fmt::format("{}:{:+}", entry.other, entry.amount);
}

std::optional<int64_t> amount_from(std::string_view digits) {
  int64_t amount = 0;
  const char* end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, amount);
  if (error != std::errc() || stop != end) return std::nullopt;
  return amount;
}

std::optional<BookEntry> book_entry_from(std::string_view text) {
  const size_t colon = text.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const std::string_view digits = text.substr(colon + 1);
  const std::optional<int64_t> amount =
      amount_from(digits.starts_with('+') ? digits.substr(1) : digits);
  if (!amount) return std::nullopt;
  return BookEntry{.other = std::string(text.substr(0, colon)), .amount = *amount};
}

}  // namespace seedbed
