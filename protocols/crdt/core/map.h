// An observed-remove map. Each field holds a CRDT, which may be another map. Removing a field
// cancels only the updates that the removal has observed, so concurrent updates survive: the new
// elements of a set, the new increments of a counter. A field exists while it has any entry.
//
// A cart is a map from articles to counters. An article that is concurrently removed and
// incremented stays in the cart, with the quantity of the increment (CRDT-W2).
//
// Almeida, Shoker, Baquero: JPDC 2018, section 7.4.3 (ORMap).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

class Map {
 public:
  // An empty path is the store itself.
  Map(const Store& store, std::string_view path) : store_(store), path_(path) {}

  // Returns the sorted names of the fields. The field "cart/apple" of "cart" is named "apple".
  std::vector<std::string> fields() const;
  // Returns a change that removes every entry of `field`, at any depth.
  Change remove(std::string_view field) const;

 private:
  const Store& store_;
  std::string path_;
};

}  // namespace seedbed::crdt
