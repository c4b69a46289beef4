#include "sim/check/workloads/shop_requests.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed::shop {
namespace {

// Whether `payer` is the requested customer, or may have had the requested name.
bool may_be(const std::string& payer, const std::string& asked) {
  return payer == asked || (!number_of_customer(asked) && home_of(payer) == home_of(asked));
}

std::string in_words(const Order& order) {
  return fmt::format("{}, goods for {} to {}", order.reference, order.total, order.customer);
}

// "failed (aborted)"
std::string end_of(const Entry& entry) {
  return seedbed::describe(entry.operation, entry.response);
}

}  // namespace

bool may_have_happened(const Entry& entry) {
  return entry.outcome() != Outcome::kFail && !is_refused(entry.operation, entry.response);
}

Requests::Requests(const History& history) {
  for (const Entry& entry : history.entries()) {
    const std::string& function = entry.operation.function;
    if (function == kDeliver) deliveries_.push_back(&entry);
    if (function == kNewOrder || function == kPayment) {
      by_reference_[entry.operation.argument] = &entry;
    }
  }
}

const Operation* Requests::find(std::string_view reference) const {
  const auto place = by_reference_.find(reference);
  return place == by_reference_.end() ? nullptr : &place->second->operation;
}

std::optional<Contradiction> Requests::not_asked_for(const Look& look) const {
  for (const auto& [district, orders] : look.orders) {
    for (const auto& [number, order] : orders) {
      const std::string key = order_key(district, number);
      if (auto wrong = judge(key, order, *look.entry)) return wrong;
      if (order.carrier == 0) continue;
      if (auto wrong = judge_delivery(key, order.carrier, *look.entry)) return wrong;
    }
  }
  for (const auto& [district, payments] : look.payments) {
    for (const Payment& payment : payments) {
      if (auto wrong = judge(district, payment, *look.entry)) return wrong;
    }
  }
  return std::nullopt;
}

Requests::Found Requests::judge(const std::string& key, const Order& order,
                                const Entry& seen) const {
  const auto place = by_reference_.find(order.reference);
  if (place == by_reference_.end() || place->second->operation.function != kNewOrder ||
      place->second->invoked > seen.returned) {
    return Contradiction{fmt::format("{} is {}, which nobody has ordered", key, in_words(order)),
                         {}};
  }
  const Entry& asked = *place->second;
  if (!may_have_happened(asked)) {
    return Contradiction{fmt::format("{} is {}, which {}", key, in_words(order), end_of(asked)),
                         {&asked}};
  }
  Order expected = order_asked(asked.operation);
  expected.carrier = order.carrier;
  if (order == expected) return std::nullopt;
  return Contradiction{fmt::format("{} is \"{}\", and was ordered as \"{}\"", key, to_text(order),
                                   to_text(expected)),
                       {&asked}};
}

Requests::Found Requests::judge_delivery(const std::string& key, int64_t carrier,
                                         const Entry& seen) const {
  const std::string_view warehouse = home_of(home_of(key));
  const auto may_be_it = [&](const Entry* entry) {
    return entry->operation.key == warehouse && entry->operation.amount == carrier &&
           may_have_happened(*entry) && entry->invoked < seen.returned;
  };
  if (std::any_of(deliveries_.begin(), deliveries_.end(), may_be_it)) return std::nullopt;
  return Contradiction{fmt::format("{} went with carrier {}, whom nobody has sent", key, carrier),
                       {}};
}

Requests::Found Requests::judge(const std::string& district, const Payment& payment,
                                const Entry& seen) const {
  const std::string text = fmt::format("the payment {} of {} by {} in {}", payment.reference,
                                       payment.amount, payment.customer, district);
  const auto place = by_reference_.find(payment.reference);
  if (place == by_reference_.end() || place->second->operation.function != kPayment ||
      place->second->invoked > seen.returned) {
    return Contradiction{fmt::format("nobody has made {}", text), {}};
  }
  const Entry& asked = *place->second;
  const Payment expected = payment_asked(asked.operation);
  const bool is_it = payment.amount == expected.amount && asked.operation.key == district &&
                     may_be(payment.customer, expected.customer) && may_have_happened(asked);
  if (is_it) return std::nullopt;
  return Contradiction{
      fmt::format("{} exists, but {} {}", text, seedbed::to_string(asked.operation), end_of(asked)),
      {&asked}};
}

}  // namespace seedbed::shop
