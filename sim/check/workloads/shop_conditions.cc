#include "sim/check/workloads/shop_conditions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace seedbed::shop {
namespace {

// --- Orders ---

// A district's orders are numbered from 1, without gaps, and the next number is unused.
std::string numbers_have_no_gaps(const Look& look) {
  for (const auto& [key, value] : look.rows) {
    const std::optional<int64_t> number = number_of_order(key);
    const std::string district(home_of(key));
    if (!number || !look.has_read(district)) continue;
    const int64_t next = district_in(look.value(district)).value_or(District{}).next;
    if (*number < next && !value) {
      return fmt::format("the next order of {} is number {}, and there is no {}", district, next,
                         key);
    }
    if (*number >= next && value) {
      return fmt::format("the next order of {} is number {}, and there is {} already", district,
                         next, key);
    }
  }
  return {};
}

// An order is open until it has a carrier, and delivery resumes at the first open order.
std::string what_is_open_is_not_delivered(const Look& look) {
  for (const auto& [district, orders] : look.orders) {
    const std::string oldest = oldest_of(district);
    const int64_t first = number_in(look.value(oldest), 1).value_or(0);
    for (const auto& [number, order] : orders) {
      const std::string key = order_key(district, number);
      const std::string open = open_key(district, number);
      const std::string state = order.carrier == 0
                                    ? "is not delivered"
                                    : fmt::format("went with carrier {}", order.carrier);
      if (look.has_read(open) && look.value(open).has_value() != (order.carrier == 0)) {
        return fmt::format("{} of {} {}, and {} {}", key, order.customer, state, open,
                           order.carrier == 0 ? "is not there" : "is still there");
      }
      if (look.has_read(oldest) && (number >= first) != (order.carrier == 0)) {
        return fmt::format("{} of {} {}, and {} goes on with number {}", key, order.customer, state,
                           district, first);
      }
    }
  }
  return {};
}

// --- Money ---

struct Taken {
  std::map<std::string, int64_t> in;    // by district
  std::map<std::string, int64_t> from;  // by customer
};

Taken taken(const Look& look) {
  Taken taken;
  for (const auto& [district, payments] : look.payments) {
    for (const Payment& payment : payments) {
      taken.in[district] += payment.amount;
      taken.from[payment.customer] += payment.amount;
    }
  }
  return taken;
}

// Payments are in the sums of their district and of its warehouse.
std::string takings_are_what_was_paid(const Look& look) {
  if (!look.is_complete()) return {};
  Taken all = taken(look);
  for (const std::string& warehouse : look.entry->operation.accounts) {
    int64_t sum = 0;
    for (const std::string& district : districts_of(warehouse)) {
      const int64_t took = district_in(look.value(district)).value_or(District{}).taken;
      if (took != all.in[district]) {
        return fmt::format("{} has received {}, and its payments are {} together", district, took,
                           all.in[district]);
      }
      sum += took;
    }
    const int64_t took = number_in(look.value(warehouse), 0).value_or(0);
    if (took == sum) continue;
    return fmt::format("{} has received {}, and its districts {} together", warehouse, took, sum);
  }
  return {};
}

// What a customer owes is what was delivered, less what was paid.
std::string balances_are_what_is_owed(const Look& look) {
  if (!look.is_complete()) return {};
  std::map<std::string, int64_t> delivered;
  for (const auto& [district, orders] : look.orders) {
    for (const auto& [number, order] : orders) {
      if (order.carrier != 0) delivered[order.customer] += order.total;
    }
  }
  Taken all = taken(look);
  for (const auto& [key, value] : look.rows) {
    if (!number_of_customer(key)) continue;
    const int64_t balance = customer_in(value, key).value_or(Customer{}).balance;
    if (balance == delivered[key] - all.from[key]) continue;
    return fmt::format("{} owes {}, but has got goods for {} and paid {}", key, balance,
                       delivered[key], all.from[key]);
  }
  return {};
}

// --- Goods ---

std::string what_was_ordered_has_left_the_stock(const Look& look) {
  if (!look.is_complete()) return {};
  std::map<std::string, int64_t> ordered;
  for (const auto& [district, orders] : look.orders) {
    for (const auto& [number, order] : orders) {
      for (const Line& line : order.lines) ordered[line.stock] += line.quantity;
    }
  }
  for (const std::string& warehouse : look.entry->operation.accounts) {
    for (const std::string& item : stock_of(warehouse)) {
      const Stock stock = stock_in(look.value(item)).value_or(Stock{});
      if (stock.sold != ordered[item]) {
        return fmt::format("of {} {} were sold, and {} ordered", item, stock.sold, ordered[item]);
      }
      const int64_t left = Stock::left_after(stock.sold);
      if (stock.left == left) continue;
      return fmt::format("of {} {} are left; after {} were sold it ought to be {}", item,
                         stock.left, stock.sold, left);
    }
  }
  return {};
}

// --- Indexes ---

std::string last_orders_are_the_last(const Look& look) {
  for (const auto& [key, value] : look.rows) {
    const std::string pointer = last_order_of(key);
    if (!number_of_customer(key) || !look.has_read(pointer)) continue;
    const int64_t number = number_in(look.value(pointer), 0).value_or(0);
    int64_t last = look.is_complete() ? 0 : number;
    const auto orders = look.orders.find(std::string(home_of(key)));
    bool is_there = number == 0;
    if (orders != look.orders.end()) {
      for (const auto& [its_number, order] : orders->second) {
        if (order.customer != key) continue;
        last = std::max(last, its_number);
        is_there = is_there || its_number == number;
      }
    }
    if (number == last && is_there) continue;
    return fmt::format("the last order of {} is said to be number {}, and is {}", key, number,
                       last == number ? "not there" : fmt::format("number {}", last));
  }
  return {};
}

std::string customers_are_found_by_their_names(const Look& look) {
  if (!look.is_complete()) return {};
  for (const auto& [key, value] : look.rows) {
    const std::optional<int64_t> number = number_of_customer(key);
    if (!number) continue;
    const std::string name = customer_in(value, key).value_or(Customer{}).name;
    for (const std::string_view any : kNames) {
      const std::string index = index_key(home_of(key), any);
      const auto found = indexed_in(look.value(index), index).value_or(std::vector<int64_t>());
      const auto times = std::count(found.begin(), found.end(), *number);
      if (times == (any == name ? 1 : 0)) continue;
      return fmt::format("{} is called {}, and found {} times under {}", key, name, times, index);
    }
  }
  return {};
}

constexpr auto kConditions = {
    numbers_have_no_gaps,
    what_is_open_is_not_delivered,
    takings_are_what_was_paid,
    balances_are_what_is_owed,
    what_was_ordered_has_left_the_stock,
    last_orders_are_the_last,
    customers_are_found_by_their_names,
};

}  // namespace

Value Look::value(const std::string& key) const {
  const auto place = rows.find(key);
  return place == rows.end() ? std::nullopt : place->second;
}

std::optional<Look> look_of(const Entry& entry) {
  if (!only_reads(entry.operation)) return std::nullopt;
  std::optional<Rows> rows = rows_in(entry.response);
  if (!rows) return std::nullopt;
  Look look{.entry = &entry, .rows = *std::move(rows), .orders = {}, .payments = {}};
  for (const auto& [key, value] : look.rows) {
    const std::string home(home_of(key));
    if (key == payments_of(home)) {
      look.payments[home] = payments_in(value).value_or(std::vector<Payment>());
    }
    const std::optional<int64_t> number = number_of_order(key);
    const std::optional<Order> order = order_in(value);
    if (number && order) look.orders[home][*number] = *order;
  }
  return look;
}

std::string broken_condition(const Look& look) {
  for (const auto condition : kConditions) {
    std::string wrong = condition(look);
    if (!wrong.empty()) return wrong;
  }
  return {};
}

}  // namespace seedbed::shop
