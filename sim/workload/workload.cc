#include "sim/workload/workload.h"

#include <fmt/format.h>

#include <utility>

#include "sim/core/check.h"
#include "sim/history/books.h"
#include "sim/history/customers.h"
#include "sim/history/order_rows.h"
#include "sim/history/purchases.h"
#include "sim/workload/keyed_workload.h"

namespace seedbed {
namespace workloads {
namespace {

class RegisterWorkload final : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  bool follows_at_once(uint64_t number) const override {
    return reinserts(number) || KeyedWorkload::follows_at_once(number);
  }
  Operation next(uint64_t number) override {
    const uint64_t what = percent(number);
    std::string where = key(number);
    if (reinserts(number)) return Operation::put(std::move(where), value(number));
    if (what < 40) return Operation::get(std::move(where));
    if (what < 70) return Operation::put(std::move(where), value(number));
    if (deletes(what)) return Operation::erase(std::move(where));
    // From three values only, so that a cas finds what it expects now and then.
    const uint64_t values = small(number, 9);
    const std::string expected = cas_value(values / 3);
    const std::string desired = cas_value(values % 3);
    if (what < 85) return Operation::cas(std::move(where), std::nullopt, desired);
    return Operation::cas(std::move(where), expected, desired);
  }

 private:
  static bool deletes(uint64_t what) { return what >= 70 && what < 75; }
  bool reinserts(uint64_t number) const {
    return odd().reinserts(number) && deletes(percent_again(number - 1));
  }
  // With odd data one of the three is empty, which a cas must tell from an absent value.
  std::string cas_value(uint64_t index) const {
    return odd().is_on() && index == 0 ? "" : std::string(1, static_cast<char>('A' + index));
  }
};

class LookupWorkload final : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  Operation next(uint64_t number) override {
    const bool get = percent(number) < 92;
    std::string where = key(number);
    if (get) return Operation::get(std::move(where));
    return Operation::put(std::move(where), value(number));
  }
};

class AppendWorkload final : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  Operation next(uint64_t number) override {
    const bool append = percent(number) < 60;
    std::string where = key(number);
    if (!append) return Operation::get(std::move(where));
    const std::string suffix = odd().is_empty(number) ? "" : unique_value(number) + " ";
    return Operation::append(std::move(where), suffix);
  }
};

class CounterWorkload final : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  Operation next(uint64_t number) override {
    const uint64_t what = percent(number);
    std::string where = key(number);
    const int64_t amount = odd().amount(static_cast<int64_t>(small(number, 5)) + 1, number);
    if (what < 50) return Operation::increment(std::move(where), amount);
    if (what < 70) return Operation::decrement(std::move(where), amount);
    return Operation::read(std::move(where));
  }
};

// Transactions of one to four steps. Every key is new once and forgotten later, so that what it
// holds has a short past.
class StepsWorkload : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;

 protected:
  using Read = TransactionStep (*)(std::string key);
  using Change = TransactionStep (*)(std::string key, std::string value);

  // What changes something does so with a value of its own.
  Operation transaction(uint64_t number, Read read, Change change) {
    std::vector<TransactionStep> steps;
    const uint64_t count = 1 + draw(kSteps, number, kMostSteps);
    for (uint64_t i = 0; i < count; ++i) {
      const uint64_t ordinal = number * kMostSteps + i;
      std::string key = odd().key(number / kLife + draw(kStepKey, ordinal, keys()) + 1);
      const bool changes = draw(kStepKind, ordinal, 100) < 60;
      std::string value =
          changes ? step_value(fmt::format("{}.{}.{}", client(), number, i + 1), ordinal) : "";
      steps.push_back(changes ? change(std::move(key), std::move(value)) : read(std::move(key)));
    }
    return Operation::transaction(std::move(steps));
  }

 private:
  // What a step writes. The elements of lists must be unique, or the order of appends is unknown.
  virtual std::string step_value(std::string plain, uint64_t ordinal) const {
    return odd().unique(std::move(plain), ordinal);
  }

  static constexpr uint64_t kMostSteps = 4;
  static constexpr uint64_t kLife = 6;  // operations of a client until the next key comes
};

// The workload of Elle (Kingsbury and Alvaro, VLDB 2020): what a list holds tells in which order it
// was written.
class ListAppendWorkload final : public StepsWorkload {
 public:
  using StepsWorkload::StepsWorkload;
  Operation next(uint64_t number) override {
    return transaction(number, TransactionStep::read_list, TransactionStep::append);
  }
};

// The same with registers. What comes before what, only those tell who have read what they write.
class RegistersWorkload final : public StepsWorkload {
 public:
  using StepsWorkload::StepsWorkload;
  Operation next(uint64_t number) override {
    return transaction(number, TransactionStep::read, TransactionStep::write);
  }

 private:
  std::string step_value(std::string plain, uint64_t ordinal) const override {
    return odd().value(std::move(plain), ordinal);
  }
};

// The bank of Jepsen's tests: whatever is transferred, all accounts together hold the same. Some
// transfers ask for more than an account holds now and then. Beside it, two kinds of machines pay
// cash, from accounts of which there are new ones every now and then: an account of 1000, from
// which some machines take 800 and the others 500; and two accounts that back each other.
class BankWorkload final : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  Operation next(uint64_t number) override {
    const uint64_t what = percent(number);
    const uint64_t round = number / kLife + 1;
    const std::string joint = fmt::format("joint{}", round);
    const std::vector<std::string> pair{fmt::format("left{}", round),
                                        fmt::format("right{}", round)};
    if (what < 30) return Operation::read_all(accounts_);
    if (what < 42) return Operation::read_all({joint, pair[0], pair[1]});
    if (what < 54) return Operation::withdraw(joint, machine() == 0 ? 800 : 500, {joint});
    if (what < 66) return Operation::withdraw(pair[machine()], kBacked, pair);
    if (keys() < 2) return Operation::read_all(accounts_);
    const uint64_t from = draw(kKey, number, keys());
    const uint64_t to = (from + 1 + draw(kTo, number, keys() - 1)) % keys();
    const auto amount = static_cast<int64_t>(small(number, kLargest)) + 1;
    return Operation::transfer(accounts_[from], accounts_[to], amount);
  }

 private:
  static constexpr uint64_t kLife = 6;     // operations of a client until new accounts come
  static constexpr int64_t kBacked = 150;  // more than one of a pair holds, less than both
  static constexpr uint64_t kLargest = 100;

  size_t machine() const { return static_cast<size_t>(client().back() - '0') % 2; }

  const std::vector<std::string> accounts_ = odd().names("a", keys());
};

// Customers come and go while rows begin to refer to them: orders, which keep their customer there,
// carts, which go with it, and reviews, which stay behind. Their addresses are in demand.
class ForeignKeysWorkload final : public KeyedWorkload {
 public:
  ForeignKeysWorkload(Choices& choices, std::string_view client, uint64_t keys,
                      const Habits& habits)
      : KeyedWorkload(choices, client, keys, habits), tables_(keys) {
    tables_.customers = odd().names("customer", keys);
    tables_.addresses = odd().names("mail", keys);
  }

  Operation next(uint64_t number) override {
    const uint64_t what = percent(number);
    const bool reinserts = odd().reinserts(number) && deletes_customer(percent_again(number - 1));
    const std::string& customer =
        tables_.customers[draw_again(kKey, reinserts ? number - 1 : number, keys())];
    const std::string& row = tables_.rows[draw(kTo, number, tables_.rows.size())];
    if (reinserts) return claim(customer, tables_.addresses[small(number, keys())]);
    if (what < 30) return read_all();
    if (what < 58) return refer(row, customer);
    if (what < 70) return Operation::erase(row);
    if (deletes_customer(what)) return delete_customer(customer, tables_.rows);
    return claim(customer, tables_.addresses[small(number, keys())]);
  }

 private:
  static bool deletes_customer(uint64_t what) { return what >= 70 && what < 85; }

  Operation read_all() const {
    std::vector<TransactionStep> steps;
    for (const std::string& key : tables_.customers) steps.push_back(TransactionStep::read(key));
    for (const std::string& key : tables_.rows) steps.push_back(TransactionStep::read(key));
    return Operation::transaction(std::move(steps));
  }

  Tables tables_;
};

// A bank that writes every amount down twice, and whose auditors come at any time.
class BooksWorkload final : public KeyedWorkload {
 public:
  BooksWorkload(Choices& choices, std::string_view client, uint64_t keys, const Habits& habits)
      : KeyedWorkload(choices, client, keys, habits), accounts_(odd().names("a", keys)) {}

  Operation next(uint64_t number) override {
    const uint64_t what = percent(number);
    const uint64_t from = draw(kKey, number, keys());
    if (what < 30 || keys() < 2) return audit(accounts_);
    if (what < 45) return pay_interest(accounts_[from]);
    const uint64_t to = (from + 1 + draw(kTo, number, keys() - 1)) % keys();
    return pay(accounts_[from], accounts_[to], static_cast<int64_t>(small(number, kLargest)) + 1);
  }

 private:
  static constexpr uint64_t kLargest = 100;

  std::vector<std::string> accounts_;
};

// A shop that is busy (sim/history/orders.h). Most operations are orders and payments, as in TPC-C;
// the others come more often than there, since runs are short.
class OrdersWorkload final : public KeyedWorkload {
 public:
  OrdersWorkload(Choices& choices, std::string_view client, uint64_t keys, const Habits& habits)
      : KeyedWorkload(choices, client, keys, habits), warehouses_(odd().names("w", keys)) {}

  Operation next(uint64_t number) override {
    draws_ = number * kMostDraws;
    const uint64_t what = percent(number);
    const std::string warehouse = one_of(warehouses_);
    const std::string district = one_of(shop::districts_of(warehouse));
    if (what < 38) return order(number, district);
    if (what < 66) return payment(number, district);
    if (what < 78) return shop::deliver(warehouse, up_to(10));
    if (what < 83) return shop::order_status(somebody_in(district));
    if (what < 88) return shop::stock_level(district, 10 + up_to(60));
    if (what < 91) return rename(district);
    return shop::inspect(warehouses_);
  }

 private:
  static constexpr uint64_t kMostDraws = 32;  // of an operation
  static constexpr int64_t kMostLines = 4;

  uint64_t pick(uint64_t bound) { return draw(kShop, draws_++, bound); }
  int64_t up_to(int64_t most) {
    return static_cast<int64_t>(pick(static_cast<uint64_t>(most))) + 1;
  }
  bool happens(uint64_t percent) { return pick(100) < percent; }
  std::string one_of(const std::vector<std::string>& all) { return all[pick(all.size())]; }
  std::string a_name() { return std::string(shop::kNames[pick(shop::kNames.size())]); }

  // One in a hundred asks for an item, the last one, that is not in the catalogue.
  Operation order(uint64_t number, const std::string& district) {
    shop::Order order{.reference = unique_value(number),
                      .customer = one_of(shop::customers_of(district)),
                      .lines = {}};
    const int64_t lines = up_to(kMostLines);
    for (int64_t i = 0; i < lines; ++i) {
      const std::string supplier =
          happens(10) ? one_of(warehouses_) : std::string(shop::home_of(district));
      std::string stock = one_of(shop::stock_of(supplier));
      order.lines.push_back({.stock = std::move(stock), .quantity = up_to(10)});
    }
    if (happens(1)) order.lines.back().stock = shop::missing_from(shop::home_of(district));
    return shop::new_order(order);
  }

  // Some pay where they do not live.
  Operation payment(uint64_t number, const std::string& district) {
    const std::string home =
        happens(15) ? one_of(shop::districts_of(one_of(warehouses_))) : district;
    shop::Payment payment{.reference = unique_value(number), .customer = somebody_in(home)};
    payment.amount = up_to(100);
    return shop::pay(payment, district);
  }

  Operation rename(const std::string& district) {
    std::string name = a_name();
    return shop::rename(one_of(shop::customers_of(district)), std::move(name));
  }

  // Most give their names.
  std::string somebody_in(const std::string& district) {
    if (happens(60)) return shop::index_key(district, a_name());
    return one_of(shop::customers_of(district));
  }

  std::vector<std::string> warehouses_;
  uint64_t draws_ = 0;
};

// Customers who buy a few pieces of something. Some change their minds.
class PurchasesWorkload final : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  Operation next(uint64_t number) override {
    const bool in_haste = percent(number) < 20;
    std::string item = key(number);
    std::string customer = accounts_[draw(kTo, number, keys())];
    const auto pieces = static_cast<int64_t>(small(number, kMostPieces)) + 1;
    return (in_haste ? order_in_haste : order)(std::move(item), std::move(customer), pieces);
  }

 private:
  static constexpr uint64_t kMostPieces = 4;

  const std::vector<std::string> accounts_ = odd().names("a", keys());
};

std::unique_ptr<Workload> make_built_in(std::string_view kind, Choices& choices,
                                        std::string_view client, uint64_t keys,
                                        const Habits& habits) {
  if (kind == "register") return std::make_unique<RegisterWorkload>(choices, client, keys, habits);
  if (kind == "lookup") return std::make_unique<LookupWorkload>(choices, client, keys, habits);
  if (kind == "append") return std::make_unique<AppendWorkload>(choices, client, keys, habits);
  if (kind == "list_append")
    return std::make_unique<ListAppendWorkload>(choices, client, keys, habits);
  if (kind == "registers")
    return std::make_unique<RegistersWorkload>(choices, client, keys, habits);
  if (kind == "bank") return std::make_unique<BankWorkload>(choices, client, keys, habits);
  if (kind == "foreign_keys") {
    return std::make_unique<ForeignKeysWorkload>(choices, client, keys, habits);
  }
  if (kind == "books") return std::make_unique<BooksWorkload>(choices, client, keys, habits);
  if (kind == "orders") return std::make_unique<OrdersWorkload>(choices, client, keys, habits);
  if (kind == "purchases")
    return std::make_unique<PurchasesWorkload>(choices, client, keys, habits);
  if (auto objects = make_object_workload(kind, choices, client, keys, habits)) return objects;
  CHECK(kind == "counter");
  return std::make_unique<CounterWorkload>(choices, client, keys, habits);
}

}  // namespace
}  // namespace workloads

std::vector<std::string> bank_accounts(uint64_t count) {
  std::vector<std::string> accounts;
  for (uint64_t i = 1; i <= count; ++i) accounts.push_back(fmt::format("a{}", i));
  return accounts;
}

const std::vector<WorkloadKind>& workload_kinds() {
  static const std::vector<WorkloadKind> kinds{
      {"register", "get, put, cas and delete on a few keys"},
      {"lookup", "twelve gets for each put on a few keys"},
      {"append", "append and get on a few keys: every value shows its whole history"},
      {"counter", "increment, decrement and read a few counters"},
      {"list_append", "transactions that append to lists and read them"},
      {"registers", "transactions that write registers and read them"},
      {"bank", "transfers between accounts, withdrawals, and reads of all of them"},
      {"foreign_keys",
       "customers with unique addresses, and rows of other tables that refer to them"},
      {"books", "payments with fees, and interest, in double-entry books that are audited"},
      {"orders",
       "orders, payments and deliveries in a shop with warehouses, and looks at all of it"},
      {"purchases", "purchases in a shop, which several services carry out together"},
      {"objects", "sets, carts, counters and others that several people change at once"},
      {"editing", "texts that several people edit at once"},
      {"carts", "shopping carts, each of which several devices change and order"},
  };
  return kinds;
}

std::unique_ptr<Workload> make_workload(std::string_view kind, Choices& choices,
                                        std::string_view client, uint64_t keys,
                                        const Habits& habits) {
  return workloads::make_built_in(kind, choices, client, keys, habits);
}

}  // namespace seedbed
