// The checks' own parsing and merging of carts. It shares no code with core/carts.h, so that a bug
// there cannot cancel out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/operation.h"

namespace seedbed::crdt {

using Quantities = std::map<std::string, int64_t>;  // by article

// The articles that an `add` lists: "apple plum".
std::vector<std::string> listed_articles(std::string_view list);
// Parses a cart that is stored as one value: "apple=2 pear=1".
Quantities quantities_in(std::string_view cart);
// The inverse of quantities_in(). Articles with a quantity of 0 are left out.
std::string cart_text(const Quantities& quantities);
// The greatest positive quantity of each article.
Quantities union_of_carts(const std::vector<std::string>& carts);
// The cart after a user's `add`, `increment`, `decrement` or `delete`.
Quantities changed_by(const Operation& operation, Quantities cart);

}  // namespace seedbed::crdt
