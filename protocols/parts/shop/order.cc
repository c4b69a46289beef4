#include "protocols/parts/shop/order.h"

#include "sim/core/codec.h"

namespace seedbed::saga {

std::string encode(const Order& order) { return WideCodec::encode(order); }

std::optional<Order> order_from(std::string_view bytes) {
  std::optional<Order> order = WideCodec::decode<Order>(bytes);
  if (order && order->pieces <= 0) order.reset();
  return order;
}

Definition order_saga() {
  return Definition("order")
      .compensatable("reserve", {.by = kInventory})
      .compensatable("book", {.by = kShipping})
      .compensatable("charge", {.by = kPayment, .after = {"reserve", "book"}})
      .pivot("dispatch", {.by = kShipping, .after = {"charge"}})
      .retriable("hand_over", {.by = kInventory, .after = {"dispatch"}})
      .retriable("notify", {.by = kNotification, .after = {"dispatch"}});
}

Definition earlier_order_saga() {
  return Definition("order")
      .compensatable("reserve", {.by = kInventory})
      .compensatable("charge", {.by = kPayment, .after = {"reserve"}})
      .pivot("dispatch", {.by = kShipping, .after = {"charge"}})
      .retriable("hand_over", {.by = kInventory, .after = {"dispatch"}})
      .retriable("notify", {.by = kNotification, .after = {"hand_over"}});
}

}  // namespace seedbed::saga
