// A cart stored as one opaque value: "apple=2 pear=1". Concurrent writes leave siblings, which the
// client or the replica must merge.
//
//   to_text(united({"apple=2", "apple=1 pear=1"}))      // "apple=2 pear=1"
//
// DeCandia et al.: "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, section 4.4.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::crdt {

using Cart = std::map<std::string, int64_t>;  // the quantity of each article

// Splits `text` at spaces.
std::vector<std::string_view> words_in(std::string_view text);

Cart cart_from(std::string_view text);
std::string to_text(const Cart& cart);

// Merges `carts` by taking the greatest quantity of each article. No addition is lost, but an
// article removed from one cart reappears if another cart has it (CRDT-W2).
Cart united(const std::vector<std::string>& carts);

}  // namespace seedbed::crdt
