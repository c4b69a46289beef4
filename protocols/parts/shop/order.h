// An order, and the saga that carries it out:
//
//   reserve ─┐                              ┌─ hand_over     marks the goods as sold
//            ├─ charge ── dispatch (pivot) ─┤
//   book ────┘                              └─ notify        sends the customer an email
//
// business.h has the action of each step.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/parts/shop/definition.h"

namespace seedbed::saga {

// The names of the services.
inline constexpr std::string_view kInventory = "inventory";
inline constexpr std::string_view kPayment = "payment";
inline constexpr std::string_view kShipping = "shipping";
inline constexpr std::string_view kNotification = "notification";

struct Order {
  std::string item;
  std::string customer;
  int64_t pieces = 0;

  int64_t price() const { return pieces * 10; }
  bool operator==(const Order&) const = default;
};
std::string encode(const Order& order);
std::optional<Order> order_from(std::string_view bytes);

Definition order_saga();
// The previous version, for upgrades: its steps are sequential, and it books no courier.
Definition earlier_order_saga();

}  // namespace seedbed::saga
