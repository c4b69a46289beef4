#include "sim/check/workloads/shop_records.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "sim/core/strings.h"

namespace seedbed::shop {

std::optional<Contradiction> Records::add(const Entry& entry) {
  const Operation& what = entry.operation;
  if (!entry.ok() || !may_have_happened(entry)) return std::nullopt;
  if (what.function == kNewOrder) {
    return add_order(order_key(home_of(what.key), entry.response.number), what.argument, entry);
  }
  if (!entry.response.output) return std::nullopt;
  if (what.function == kPayment) {
    Payment payment = payment_asked(what);
    payment.customer = *entry.response.output;
    return add_payment(payment, entry);
  }
  if (what.function != kDeliver) return std::nullopt;
  for (const std::string& key : split_terminated(*entry.response.output, ' ')) {
    const Known carrier{.what = fmt::format("{}", what.amount), .by = &entry};
    const auto [other, is_first] = handed_over_.emplace(key, carrier);
    if (!is_first) {
      return Contradiction{fmt::format("{} was delivered twice: by carrier {} and by carrier {}",
                                       key, other->second.what, what.amount),
                           {other->second.by}};
    }
    if (auto wrong = add_delivery(key, what.amount, entry)) return wrong;
  }
  return std::nullopt;
}

std::optional<Contradiction> Records::add(const Look& look) {
  if (auto wrong = orders_stay(look)) return wrong;
  if (auto wrong = payments_stay(look)) return wrong;
  if (auto wrong = add_orders(look)) return wrong;
  return add_payments(look);
}

// --- Uniqueness ---

// Order numbers and references correspond one to one.
Records::Found Records::add_order(const std::string& key, const std::string& reference,
                                  const Entry& by) {
  const auto [known, is_new] = orders_.emplace(key, Known{.what = reference, .by = &by});
  if (!is_new && known->second.what != reference) {
    return Contradiction{fmt::format("{} is both {} and {}", key, known->second.what, reference),
                         {known->second.by}};
  }
  const auto [place, is_first] = places_.emplace(reference, Known{.what = key, .by = &by});
  if (is_first || place->second.what == key) return std::nullopt;
  return Contradiction{
      fmt::format("{} was ordered once, and is both {} and {}", reference, place->second.what, key),
      {place->second.by}};
}

Records::Found Records::add_delivery(const std::string& key, int64_t carrier, const Entry& by) {
  const std::string number = fmt::format("{}", carrier);
  const auto [known, is_new] = carriers_.emplace(key, Known{.what = number, .by = &by});
  if (is_new || known->second.what == number) return std::nullopt;
  return Contradiction{
      fmt::format("{} went with carrier {}, and with carrier {}", key, known->second.what, carrier),
      {known->second.by}};
}

Records::Found Records::add_payment(const Payment& payment, const Entry& by) {
  const auto [known, is_new] =
      payers_.emplace(payment.reference, Known{.what = payment.customer, .by = &by});
  if (is_new || known->second.what == payment.customer) return std::nullopt;
  return Contradiction{fmt::format("{} of {} was paid by {} and by {}", payment.reference,
                                   payment.amount, known->second.what, payment.customer),
                       {known->second.by}};
}

Records::Found Records::add_orders(const Look& look) {
  for (const auto& [district, orders] : look.orders) {
    for (const auto& [number, order] : orders) {
      const std::string key = order_key(district, number);
      if (auto wrong = add_order(key, order.reference, *look.entry)) return wrong;
      if (order.carrier != 0) {
        if (auto wrong = add_delivery(key, order.carrier, *look.entry)) return wrong;
        continue;
      }
      const auto known = carriers_.find(key);
      if (known == carriers_.end() || !precedes(*known->second.by, *look.entry)) continue;
      return Contradiction{
          fmt::format("{} is not delivered, though carrier {} had it", key, known->second.what),
          {known->second.by}};
    }
  }
  return std::nullopt;
}

Records::Found Records::add_payments(const Look& look) {
  std::set<std::string_view> seen;
  for (const auto& [district, payments] : look.payments) {
    for (const Payment& payment : payments) {
      if (!seen.insert(payment.reference).second) {
        return Contradiction{
            fmt::format("{} paid {} in {} ({}), and that was taken twice", payment.customer,
                        payment.amount, district, payment.reference),
            {}};
      }
      if (auto wrong = add_payment(payment, *look.entry)) return wrong;
    }
  }
  return std::nullopt;
}

// --- A record that a client has observed is visible to later reads ---

Records::Found Records::orders_stay(const Look& look) const {
  for (const auto& [key, known] : orders_) {
    const Operation* what = requests_.find(known.what);
    if (what == nullptr || !precedes(*known.by, *look.entry)) continue;
    const std::string district(home_of(key));
    const int64_t number = number_of_order(key).value_or(0);
    const int64_t next = district_in(look.value(district)).value_or(District{}).next;
    if ((look.has_read(key) && !look.value(key)) || (look.has_read(district) && next <= number)) {
      return Contradiction{fmt::format("{} is gone: it was {}, goods for {} to {}", key, known.what,
                                       order_asked(*what).total, what->key),
                           {known.by}};
    }
    const std::string pointer = last_order_of(what->key);
    const int64_t last = number_in(look.value(pointer), 0).value_or(0);
    if (!look.has_read(pointer) || last >= number) continue;
    return Contradiction{fmt::format("{} has ordered number {}, but the last one seems to be {}",
                                     what->key, number, last),
                         {known.by}};
  }
  return std::nullopt;
}

Records::Found Records::payments_stay(const Look& look) const {
  std::set<std::string_view> found;
  for (const auto& [district, payments] : look.payments) {
    for (const Payment& payment : payments) found.insert(payment.reference);
  }
  for (const auto& [reference, known] : payers_) {
    const Operation* what = requests_.find(reference);
    if (what == nullptr || found.contains(reference) || !look.payments.contains(what->key))
      continue;
    if (!precedes(*known.by, *look.entry)) continue;
    return Contradiction{fmt::format("{} paid {} in {} ({}), and that is gone", known.what,
                                     what->amount, what->key, reference),
                         {known.by}};
  }
  return std::nullopt;
}

}  // namespace seedbed::shop
