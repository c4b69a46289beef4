#include "sim/history/orders.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/history/books.h"
#include "sim/history/order_rows.h"

namespace seedbed::shop {
namespace {

// "w1" + ".d" and numbers from 1.
std::vector<std::string> numbered(std::string_view prefix, std::string_view kind, int64_t count) {
  std::vector<std::string> keys;
  for (int64_t i = 1; i <= count; ++i) keys.push_back(fmt::format("{}{}{}", prefix, kind, i));
  return keys;
}

void add(const std::vector<std::string>& more, std::vector<std::string>& keys) {
  keys.insert(keys.end(), more.begin(), more.end());
}

// The customer's key or, for a name, the index key and all customers of the district.
std::vector<std::string> meant_by(const std::string& customer) {
  if (number_of_customer(customer)) return {customer};
  std::vector<std::string> keys = customers_of(home_of(customer));
  keys.push_back(customer);
  return keys;
}

void add_districts_of(std::string_view warehouse, std::vector<std::string>& keys) {
  for (const std::string& district : districts_of(warehouse)) {
    keys.push_back(district);
    add(customers_of(district), keys);
  }
}

}  // namespace

std::vector<std::string> warehouses(uint64_t count) {
  return numbered("", "w", static_cast<int64_t>(count));
}
std::vector<std::string> districts_of(std::string_view warehouse) {
  return numbered(warehouse, ".d", kDistricts);
}
std::vector<std::string> customers_of(std::string_view district) {
  return numbered(district, ".c", kCustomers);
}
std::vector<std::string> stock_of(std::string_view warehouse) {
  return numbered(warehouse, ".i", kItems);
}
std::string missing_from(std::string_view warehouse) {
  return fmt::format("{}.i{}", warehouse, kItems + 1);
}

Operation new_order(const Order& order) {
  Operation what{
      .function = std::string(kNewOrder), .key = order.customer, .argument = order.reference};
  for (const Line& line : order.lines) what.accounts.push_back(to_text(line));
  return what;
}

Operation pay(const Payment& payment, std::string district) {
  return {.function = std::string(kPayment),
          .key = std::move(district),
          .argument = payment.reference,
          .amount = payment.amount,
          .accounts = {payment.customer}};
}

Operation deliver(std::string warehouse, int64_t carrier) {
  CHECK(carrier > 0);
  return {.function = std::string(kDeliver), .key = std::move(warehouse), .amount = carrier};
}

Operation order_status(std::string customer) {
  return {.function = std::string(kOrderStatus), .key = std::move(customer)};
}

Operation stock_level(std::string district, int64_t fewer_than) {
  return {.function = std::string(kStockLevel), .key = std::move(district), .amount = fewer_than};
}

Operation rename(std::string customer, std::string name) {
  return {
      .function = std::string(kRename), .key = std::move(customer), .argument = std::move(name)};
}

Operation inspect(std::vector<std::string> warehouses) {
  return {.function = std::string(kInspect), .accounts = std::move(warehouses)};
}

bool only_reads(const Operation& what) {
  return what.function == kOrderStatus || what.function == kStockLevel || what.function == kInspect;
}

bool concerns(const Operation& what) {
  return what.function == kNewOrder || what.function == kPayment || what.function == kDeliver ||
         what.function == kRename || only_reads(what);
}

Order order_asked(const Operation& what) {
  CHECK(what.function == kNewOrder);
  Order order{.reference = what.argument, .customer = what.key, .lines = {}};
  for (const std::string& text : what.accounts) {
    order.lines.push_back(line_from(text).value_or(Line{.stock = text}));
    const Line& line = order.lines.back();
    order.total += line.quantity * price_of(line.stock).value_or(0);
  }
  return order;
}

Payment payment_asked(const Operation& what) {
  CHECK(what.function == kPayment);
  return {.reference = what.argument,
          .customer = what.accounts.empty() ? std::string() : what.accounts.front(),
          .amount = what.amount};
}

Response refused_for(std::string stock) { return Response::found(std::move(stock)); }

bool is_refused(const Operation& question, const Response& answer) {
  return question.function == kNewOrder && answer.ok() && !answer.is_number;
}

std::vector<std::string> touched_by(const Operation& what) {
  std::vector<std::string> keys;
  if (what.function == kNewOrder) {
    keys = {what.key, std::string(home_of(what.key))};
    for (const Line& line : order_asked(what).lines) keys.push_back(line.stock);
  } else if (what.function == kPayment) {
    keys = meant_by(payment_asked(what).customer);
    add({what.key, std::string(home_of(what.key))}, keys);
  } else if (what.function == kOrderStatus || what.function == kRename) {
    keys = meant_by(what.key);
    keys.emplace_back(home_of(what.key));
  } else if (what.function == kStockLevel) {
    keys = stock_of(home_of(what.key));
    keys.push_back(what.key);
  } else if (what.function == kDeliver) {
    add_districts_of(what.key, keys);
  } else if (what.function == kInspect) {
    keys = what.accounts;
    for (const std::string& warehouse : what.accounts) {
      add(stock_of(warehouse), keys);
      add_districts_of(warehouse, keys);
    }
  }
  return keys;
}

// --- Formatting ---

std::string in_words(const Operation& what) {
  const std::string& function = what.function;
  if (function == kNewOrder) {
    return fmt::format("new_order({} for {}: {})", what.argument, what.key,
                       to_text(order_asked(what).lines));
  }
  if (function == kPayment) {
    return fmt::format("payment({} of {} by {} in {})", what.argument, what.amount,
                       payment_asked(what).customer, what.key);
  }
  if (function == kDeliver) return fmt::format("deliver({} by carrier {})", what.key, what.amount);
  if (function == kStockLevel) return fmt::format("stock_level({},{})", what.key, what.amount);
  if (function == kRename) return fmt::format("rename({} to {})", what.key, what.argument);
  if (function == kInspect) return fmt::format("inspect({} warehouses)", what.accounts.size());
  return fmt::format("{}({})", function, what.key);
}

std::string in_words(const Operation& question, const Response& answer) {
  const std::string output = answer.output.value_or(std::string());
  const std::string& function = question.function;
  if (is_refused(question, answer)) return fmt::format("was refused: there is no {}", output);
  if (function == kNewOrder) return fmt::format("became order {}", answer.number);
  if (function == kPayment && !answer.output) return "found nobody of that name";
  if (function == kPayment) return fmt::format("was taken from {}", output);
  if (function == kDeliver && !answer.output) return "found nothing to deliver";
  if (function == kDeliver) return fmt::format("delivered {}", output);
  if (function == kStockLevel) return fmt::format("found {}", answer.number);
  if (!only_reads(question)) return "completed";
  if (!answer.output) return "found nobody of that name";
  return fmt::format("read {} rows", std::count(output.begin(), output.end(), '\n'));
}

}  // namespace seedbed::shop
