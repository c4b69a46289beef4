#include "protocols/crdt/checks/cart_contents.h"

#include <fmt/format.h>

#include <charconv>

#include "sim/core/strings.h"

namespace seedbed::crdt {

std::vector<std::string> listed_articles(std::string_view list) {
  return split_terminated(list, ' ');
}

Quantities quantities_in(std::string_view cart) {
  Quantities quantities;
  for (const std::string& item : listed_articles(cart)) {
    const size_t sign = item.find_last_of('=');
    if (sign == std::string::npos) continue;
    std::from_chars(&item[sign] + 1, item.data() + item.size(), quantities[item.substr(0, sign)]);
  }
  return quantities;
}

std::string cart_text(const Quantities& quantities) {
  std::string text;
  for (const auto& [article, quantity] : quantities) {
    if (quantity != 0) text += fmt::format("{}={} ", article, quantity);
  }
  if (!text.empty()) text.pop_back();
  return text;
}

Quantities union_of_carts(const std::vector<std::string>& carts) {
  Quantities all;
  for (const std::string& cart : carts) {
    for (const auto& [article, quantity] : quantities_in(cart)) {
      if (quantity > 0 && quantity > all[article]) all[article] = quantity;
    }
  }
  return all;
}

Quantities changed_by(const Operation& operation, Quantities cart) {
  if (operation.function == kAdd) {
    for (const std::string& article : listed_articles(operation.argument)) ++cart[article];
    return cart;
  }
  int64_t& quantity = cart[operation.key.substr(operation.key.rfind('/') + 1)];
  if (operation.function == kIncrement) quantity += operation.amount;
  if (operation.function == kDecrement) quantity -= operation.amount;
  if (operation.function == kDelete) quantity = 0;
  return cart;
}

}  // namespace seedbed::crdt
