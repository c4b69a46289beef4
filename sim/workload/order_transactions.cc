#include "sim/workload/order_transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/history/order_rows.h"
#include "sim/history/orders.h"

namespace seedbed::shop {
namespace {

using Keys = std::vector<std::string>;

// The rows that a transaction has read so far. The typed accessors end the run if the store
// returned a malformed row.
class Sheet {
 public:
  explicit Sheet(Transaction& transaction) : transaction_(transaction) {}

  // Blocks. Duplicate keys are read once.
  std::optional<Error> read(Keys keys, Intent intent) {
    std::sort(keys.begin(), keys.end());
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    if (keys.empty()) return std::nullopt;
    auto found = transaction_.read(keys, intent);
    if (!found) return found.error();
    for (size_t i = 0; i < keys.size(); ++i) rows_[keys[i]] = std::move((*found)[i]);
    return std::nullopt;
  }
  void write(const std::string& key, Value value) {
    rows_[key] = value;
    transaction_.write(key, std::move(value));
  }

  const Rows& rows() const { return rows_; }
  const Value& value(const std::string& key) const { return rows_.at(key); }
  int64_t number(const std::string& key, int64_t at_first) const {
    return sound(key, number_in(value(key), at_first));
  }
  District district(const std::string& key) const { return sound(key, district_in(value(key))); }
  Customer customer(const std::string& key) const {
    return sound(key, customer_in(value(key), key));
  }
  Stock stock(const std::string& key) const { return sound(key, stock_in(value(key))); }
  std::vector<Payment> payments(const std::string& key) const {
    return sound(key, payments_in(value(key)));
  }
  std::vector<int64_t> index(const std::string& key) const {
    return sound(key, indexed_in(value(key), key));
  }
  // Returns nullopt if the order does not exist.
  std::optional<Order> order(const std::string& key) const {
    if (!value(key)) return std::nullopt;
    return sound(key, order_in(value(key)));
  }

 private:
  template <class Row>
  static Row sound(const std::string& key, std::optional<Row> row) {
    INVARIANT(row.has_value(), "the row {} of the shop cannot be read", key);
    return *std::move(row);
  }

  Transaction& transaction_;
  Rows rows_;
};

// --- Customers ---

// Blocks. Resolves a name to the middle one of the customers who have it, or to "" if none does.
Result<std::string> find_customer(const std::string& customer, Sheet& sheet) {
  if (number_of_customer(customer)) return customer;
  if (const auto error = sheet.read({customer}, Intent::kRead)) return *error;
  const std::vector<int64_t> found = sheet.index(customer);
  if (found.empty()) return std::string();
  return customer_key(home_of(customer), found[(found.size() - 1) / 2]);
}

Result<Response> run_payment(const Operation& what, Sheet& sheet) {
  Payment payment = payment_asked(what);
  const Result<std::string> customer = find_customer(payment.customer, sheet);
  if (!customer) return customer.error();
  if (customer->empty()) return Response::absent();
  payment.customer = *customer;
  const std::string& district = what.key;
  const std::string warehouse(home_of(district));
  const std::string journal = payments_of(district);
  if (const auto error = sheet.read({*customer, warehouse, district, journal}, Intent::kWrite)) {
    return *error;
  }
  Customer payer = sheet.customer(*customer);
  payer.balance -= payment.amount;
  sheet.write(*customer, to_text(payer));
  District place = sheet.district(district);
  place.taken += payment.amount;
  sheet.write(district, to_text(place));
  sheet.write(warehouse, fmt::format("{}", sheet.number(warehouse, 0) + payment.amount));
  std::vector<Payment> payments = sheet.payments(journal);
  payments.push_back(std::move(payment));
  sheet.write(journal, to_text(payments));
  return Response::found(*customer);
}

// Updates the name index in the same transaction.
Result<Response> run_rename(const Operation& what, Sheet& sheet) {
  if (const auto error = sheet.read({what.key}, Intent::kWrite)) return *error;
  Customer customer = sheet.customer(what.key);
  if (customer.name == what.argument) return Response::done();
  const std::string_view district = home_of(what.key);
  const std::string from = index_key(district, customer.name);
  const std::string to = index_key(district, what.argument);
  if (const auto error = sheet.read({from, to}, Intent::kWrite)) return *error;
  const int64_t number = number_of_customer(what.key).value_or(0);
  std::vector<int64_t> left = sheet.index(from);
  left.erase(std::remove(left.begin(), left.end(), number), left.end());
  std::vector<int64_t> joined = sheet.index(to);
  joined.insert(std::upper_bound(joined.begin(), joined.end(), number), number);
  customer.name = what.argument;
  sheet.write(what.key, to_text(customer));
  sheet.write(from, to_text(left));
  sheet.write(to, to_text(joined));
  return Response::done();
}

// --- Orders ---

// Validates all items before the first write, so a refused order changes nothing, although it has
// already taken its locks.
Result<Response> run_new_order(const Operation& what, Sheet& sheet) {
  const Order order = order_asked(what);
  const std::string district(home_of(order.customer));
  Keys keys{district};
  for (const Line& line : order.lines) keys.push_back(line.stock);
  if (const auto error = sheet.read(keys, Intent::kWrite)) return *error;
  for (const Line& line : order.lines) {
    if (!price_of(line.stock)) return refused_for(line.stock);
  }
  for (const Line& line : order.lines) {
    Stock stock = sheet.stock(line.stock);
    stock.sell(line.quantity);
    sheet.write(line.stock, to_text(stock));
  }
  District place = sheet.district(district);
  const int64_t number = place.next++;
  sheet.write(district, to_text(place));
  sheet.write(order_key(district, number), to_text(order));
  sheet.write(open_key(district, number), order.customer);
  sheet.write(last_order_of(order.customer), fmt::format("{}", number));
  return Response::number_is(number);
}

// The oldest order of a district that is not delivered.
struct Oldest {
  std::string district;
  int64_t number = 0;
};

void hand_over(const Oldest& oldest, int64_t carrier, Order order, Sheet& sheet) {
  Customer customer = sheet.customer(order.customer);
  customer.balance += order.total;
  order.carrier = carrier;
  sheet.write(order.customer, to_text(customer));
  sheet.write(order_key(oldest.district, oldest.number), to_text(order));
  sheet.write(open_key(oldest.district, oldest.number), std::nullopt);
  sheet.write(oldest_of(oldest.district), fmt::format("{}", oldest.number + 1));
}

// A district whose orders are all delivered is passed over.
Result<Response> run_deliver(const Operation& what, Sheet& sheet) {
  const Keys districts = districts_of(what.key);
  Keys keys;
  for (const std::string& district : districts) keys.push_back(oldest_of(district));
  if (const auto error = sheet.read(keys, Intent::kWrite)) return *error;
  std::vector<Oldest> all;
  keys.clear();
  for (const std::string& district : districts) {
    all.push_back({.district = district, .number = sheet.number(oldest_of(district), 1)});
    keys.push_back(open_key(district, all.back().number));
    keys.push_back(order_key(district, all.back().number));
  }
  if (const auto error = sheet.read(keys, Intent::kWrite)) return *error;
  std::vector<std::pair<Oldest, Order>> found;
  keys.clear();
  for (const Oldest& oldest : all) {
    const auto order = sheet.order(order_key(oldest.district, oldest.number));
    if (!order || !sheet.value(open_key(oldest.district, oldest.number))) continue;
    keys.push_back(order->customer);
    found.emplace_back(oldest, *order);
  }
  if (found.empty()) return Response::done();
  if (const auto error = sheet.read(keys, Intent::kWrite)) return *error;
  std::string delivered;
  for (const auto& [oldest, order] : found) {
    hand_over(oldest, what.amount, order, sheet);
    if (!delivered.empty()) delivered += ' ';
    delivered += order_key(oldest.district, oldest.number);
  }
  return Response::found(std::move(delivered));
}

// --- Read-only transactions ---

Result<Response> run_order_status(const Operation& what, Sheet& sheet) {
  const Result<std::string> customer = find_customer(what.key, sheet);
  if (!customer) return customer.error();
  if (customer->empty()) return Response::absent();
  const std::string last = last_order_of(*customer);
  if (const auto error = sheet.read({*customer, last}, Intent::kRead)) return *error;
  const int64_t number = sheet.number(last, 0);
  if (number > 0) {
    const std::string order = order_key(home_of(*customer), number);
    if (const auto error = sheet.read({order}, Intent::kRead)) return *error;
  }
  return Response::found(to_text(sheet.rows()));
}

Result<Response> run_stock_level(const Operation& what, Sheet& sheet) {
  constexpr int64_t kLatest = 5;  // the number of recent orders to examine
  const std::string& district = what.key;
  if (const auto error = sheet.read({district}, Intent::kRead)) return *error;
  const int64_t next = sheet.district(district).next;
  Keys orders;
  for (int64_t i = std::max<int64_t>(next - kLatest, 1); i < next; ++i) {
    orders.push_back(order_key(district, i));
  }
  if (const auto error = sheet.read(orders, Intent::kRead)) return *error;
  Keys items;
  for (const std::string& key : orders) {
    const std::optional<Order> order = sheet.order(key);
    if (!order) continue;
    for (const Line& line : order->lines) {
      if (home_of(line.stock) == home_of(district)) items.push_back(line.stock);
    }
  }
  std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
  if (const auto error = sheet.read(items, Intent::kRead)) return *error;
  const auto runs_out = [&](const std::string& item) {
    return sheet.stock(item).left < what.amount;
  };
  Response answer = Response::number_is(std::count_if(items.begin(), items.end(), runs_out));
  answer.output = to_text(sheet.rows());
  return answer;
}

Keys all_of(const std::string& district) {
  Keys keys{district, payments_of(district), oldest_of(district)};
  for (const std::string& customer : customers_of(district)) {
    keys.push_back(customer);
    keys.push_back(last_order_of(customer));
  }
  for (const std::string_view name : kNames) keys.push_back(index_key(district, name));
  return keys;
}

// Also reads the key of the next order, which should be absent.
Result<Response> run_inspect(const Operation& what, Sheet& sheet) {
  Keys districts;
  Keys keys;
  for (const std::string& warehouse : what.accounts) {
    keys.push_back(warehouse);
    for (std::string& stock : stock_of(warehouse)) keys.push_back(std::move(stock));
    for (const std::string& district : districts_of(warehouse)) {
      districts.push_back(district);
      for (std::string& key : all_of(district)) keys.push_back(std::move(key));
    }
  }
  if (const auto error = sheet.read(keys, Intent::kRead)) return *error;
  keys.clear();
  for (const std::string& district : districts) {
    for (int64_t i = 1; i <= sheet.district(district).next; ++i) {
      keys.push_back(order_key(district, i));
      keys.push_back(open_key(district, i));
    }
  }
  if (const auto error = sheet.read(keys, Intent::kRead)) return *error;
  return Response::found(to_text(sheet.rows()));
}

}  // namespace

Result<Response> carry_out(const Operation& what, Transaction& transaction) {
  Sheet sheet(transaction);
  if (what.function == kNewOrder) return run_new_order(what, sheet);
  if (what.function == kPayment) return run_payment(what, sheet);
  if (what.function == kDeliver) return run_deliver(what, sheet);
  if (what.function == kOrderStatus) return run_order_status(what, sheet);
  if (what.function == kStockLevel) return run_stock_level(what, sheet);
  if (what.function == kRename) return run_rename(what, sheet);
  CHECK(what.function == kInspect);
  return run_inspect(what, sheet);
}

}  // namespace seedbed::shop
