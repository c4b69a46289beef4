#include "sim/history/order_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/core/join.h"
#include "sim/history/books.h"

namespace seedbed::shop {
namespace {

// What each item costs.
constexpr std::array<int64_t, kItems> kPrices{3, 5, 7, 11, 13, 17, 19, 23, 29, 31};

// Removes and returns the prefix of `text` before `end`. Also removes the delimiter.
std::string_view cut(std::string_view& text, char end) {
  const size_t at = std::min(text.find(end), text.size());
  const std::string_view piece = text.substr(0, at);
  text.remove_prefix(std::min(at + 1, text.size()));
  return piece;
}

// Reads the words of a row, one after the other.
class Words {
 public:
  explicit Words(std::string_view text) : rest_(text) {}

  bool more() const { return !rest_.empty(); }
  // Whether every token requested so far was present and well-formed.
  bool good() const { return good_; }
  bool all_good() const { return good_ && rest_.empty(); }

  std::string word() {
    good_ = good_ && more();
    return std::string(cut(rest_, ' '));
  }
  int64_t number() {
    const std::optional<int64_t> number = amount_from(cut(rest_, ' '));
    good_ = good_ && number.has_value();
    return number.value_or(0);
  }

 private:
  std::string_view rest_;
  bool good_ = true;
};

std::optional<Payment> payment_from(std::string_view text) {
  Words words(text);
  Payment payment{.reference = words.word(), .customer = words.word(), .amount = words.number()};
  return words.all_good() ? std::optional(std::move(payment)) : std::nullopt;
}

// The number after `letter` in the key's last component: 3 in "w1.d2.c3".
std::optional<int64_t> number_behind(std::string_view key, char letter) {
  const std::string_view last = key.substr(key.rfind('.') + 1);
  if (last.empty() || last.front() != letter) return std::nullopt;
  return amount_from(last.substr(1));
}

std::string_view name_at_first(int64_t customer) { return kNames[customer % 2 == 0 ? 1 : 0]; }

}  // namespace

// --- Keys ---

std::string_view home_of(std::string_view key) { return key.substr(0, key.rfind('.')); }

std::string customer_key(std::string_view district, int64_t number) {
  return fmt::format("{}.c{}", district, number);
}
std::optional<int64_t> number_of_customer(std::string_view key) { return number_behind(key, 'c'); }

std::string payments_of(std::string_view district) { return fmt::format("{}.payments", district); }
std::string oldest_of(std::string_view district) { return fmt::format("{}.oldest", district); }
std::string order_key(std::string_view district, int64_t number) {
  return fmt::format("{}.o{}", district, number);
}
std::optional<int64_t> number_of_order(std::string_view key) { return number_behind(key, 'o'); }
std::string open_key(std::string_view district, int64_t number) {
  return fmt::format("{}.open{}", district, number);
}
std::string last_order_of(std::string_view customer) { return fmt::format("{}.last", customer); }
std::string index_key(std::string_view district, std::string_view name) {
  return fmt::format("{}.{}", district, name);
}

// --- Values ---

void Stock::sell(int64_t quantity) {
  left -= quantity;
  while (left < kReserve) left += kMore;
  sold += quantity;
}

// The stock level cycles through kMore consecutive values, so only `sold` modulo kMore matters.
int64_t Stock::left_after(int64_t sold) {
  Stock stock;
  stock.sell(sold % kMore);
  return stock.left;
}

std::string to_text(const Line& line) { return fmt::format("{}:{}", line.stock, line.quantity); }

std::string to_text(const std::vector<Line>& lines) {
  std::string text;
  for (const Line& line : lines) {
    if (!text.empty()) text += ' ';
    text += to_text(line);
  }
  return text;
}

std::string to_text(const District& district) {
  return fmt::format("{} {}", district.next, district.taken);
}
std::string to_text(const Customer& customer) {
  return fmt::format("{} {}", customer.name, customer.balance);
}
std::string to_text(const Stock& stock) { return fmt::format("{} {}", stock.left, stock.sold); }

std::string to_text(const Order& order) {
  return fmt::format("{} {} {} {} {}", order.reference, order.customer, order.total, order.carrier,
                     to_text(order.lines));
}

std::string to_text(const std::vector<Payment>& payments) {
  std::string text;
  for (const Payment& payment : payments) {
    text += fmt::format("{}{} {} {}", text.empty() ? "" : ";", payment.reference, payment.customer,
                        payment.amount);
  }
  return text;
}

std::string to_text(const std::vector<int64_t>& numbers) { return join_with(numbers, " "); }

std::optional<Line> line_from(std::string_view text) {
  const std::string_view stock = cut(text, ':');
  const std::optional<int64_t> quantity = amount_from(text);
  if (stock.empty() || !quantity) return std::nullopt;
  return Line{.stock = std::string(stock), .quantity = *quantity};
}

std::optional<int64_t> number_in(const Value& value, int64_t at_first) {
  return value ? amount_from(*value) : at_first;
}

std::optional<District> district_in(const Value& value) {
  if (!value) return District();
  Words words(*value);
  const District district{.next = words.number(), .taken = words.number()};
  return words.all_good() ? std::optional(district) : std::nullopt;
}

std::optional<Customer> customer_in(const Value& value, std::string_view key) {
  const std::optional<int64_t> number = number_of_customer(key);
  if (!number) return std::nullopt;
  if (!value) return Customer{.name = std::string(name_at_first(*number))};
  Words words(*value);
  Customer customer{.name = words.word(), .balance = words.number()};
  return words.all_good() ? std::optional(std::move(customer)) : std::nullopt;
}

std::optional<Stock> stock_in(const Value& value) {
  if (!value) return Stock();
  Words words(*value);
  const Stock stock{.left = words.number(), .sold = words.number()};
  return words.all_good() ? std::optional(stock) : std::nullopt;
}

std::optional<std::vector<Payment>> payments_in(const Value& value) {
  std::vector<Payment> payments;
  std::string_view rest = value ? std::string_view(*value) : std::string_view();
  while (!rest.empty()) {
    std::optional<Payment> payment = payment_from(cut(rest, ';'));
    if (!payment) return std::nullopt;
    payments.push_back(*std::move(payment));
  }
  return payments;
}

std::optional<std::vector<int64_t>> indexed_in(const Value& value, std::string_view key) {
  std::vector<int64_t> numbers;
  if (!value) {
    const std::string_view name = key.substr(home_of(key).size() + 1);
    for (int64_t i = 1; i <= kCustomers; ++i) {
      if (name_at_first(i) == name) numbers.push_back(i);
    }
    return numbers;
  }
  Words words(*value);
  while (words.more()) numbers.push_back(words.number());
  return words.good() ? std::optional(std::move(numbers)) : std::nullopt;
}

std::optional<Order> order_in(const Value& value) {
  if (!value) return std::nullopt;
  Words words(*value);
  Order order{.reference = words.word(),
              .customer = words.word(),
              .total = words.number(),
              .carrier = words.number(),
              .lines = {}};
  while (words.more()) {
    const std::optional<Line> line = line_from(words.word());
    if (!line) return std::nullopt;
    order.lines.push_back(*line);
  }
  return words.good() ? std::optional(std::move(order)) : std::nullopt;
}

std::optional<int64_t> price_of(std::string_view stock) {
  const int64_t item = number_behind(stock, 'i').value_or(0);
  if (item < 1 || item > kItems) return std::nullopt;
  return kPrices[static_cast<size_t>(item - 1)];
}

// --- Sets of rows ---

// One line per row: "key=value", or only the key if it has no value.
std::string to_text(const Rows& rows) {
  std::string text;
  for (const auto& [key, value] : rows) {
    text += key;
    if (value) text += '=' + *value;
    text += '\n';
  }
  return text;
}

std::optional<Rows> rows_in(const Response& answer) {
  if (!answer.ok() || !answer.output) return std::nullopt;
  Rows rows;
  std::string_view rest = *answer.output;
  while (!rest.empty()) {
    std::string_view line = cut(rest, '\n');
    const bool has_value = line.find('=') != std::string_view::npos;
    const std::string_view key = cut(line, '=');
    if (key.empty()) return std::nullopt;
    rows[std::string(key)] = has_value ? Value(line) : std::nullopt;
  }
  return rows;
}

}  // namespace seedbed::shop
