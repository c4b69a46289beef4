// Objects: all types behind one interface, for whoever gets a key and the name of a function. A key
// names its type, and the fields of maps and carts have keys, too:
//
//   set:tags            add, remove           an addition wins over a removal
//   strict-set:banned   add, remove           a removal wins over an addition
//   once-set:tickets    add, remove           what was removed cannot be added again
//   log:seen            add                   nothing can be removed
//   register:title      write                 the last writer wins
//   siblings:title      write                 concurrent values stay side by side
//   united:ann          write                 the same, of carts, which are read as one (carts.h)
//   flag:open           enable, disable       enabling wins
//   strict-flag:open    enable, disable       disabling wins
//   total:visits        increment, decrement  never reset, and short
//   counter:likes       increment, decrement  can be reset, as a field of a map
//   text:letter         insert, erase         nothing is torn apart that was typed in one go
//   map:ann             delete, of a field such as map:ann/register:name
//   cart:ann            add, of one of each article ("apple pear"); increment, decrement and delete
//                       of an article such as cart:ann/apple
//   orders:ann          nothing               what was ordered: `checkout` of what is of ann takes
//                                             all there is, and puts it here
//
//   const Wish wish{.key = "set:tags", .function = "add", .argument = "red"};
//   store.make(me, *change_for(wish, store, me));
//   value_of(store, "set:tags");                     // {"red"}
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

struct Wish {
  std::string key;
  std::string function;
  std::string argument;  // the element or the value
  int64_t amount = 0;    // of a counter
  int64_t now = 0;       // microseconds of the time of day, by whoever carries it out
  // What the client had read, which a write replaces; nothing: all there is.
  std::optional<VersionVector> read = std::nullopt;
};

// What it amounts to at `replica`, whose store it is; nothing if that type cannot do that.
std::optional<Change> change_for(const Wish& wish, const Store& store, ReplicaId replica);

// What a read finds, in words that are equal for equal values, and only for these.
std::string value_of(const Store& store, std::string_view key);

// The concurrent values of a register, each by itself.
std::vector<std::string> siblings_of(const Store& store, std::string_view key);

// Whoever takes the orders of that name, so that nothing is ordered twice.
size_t taker_of_orders(std::string_view key, size_t replicas);

// How keys are built: "map:ann/set:tags" lies in "map:ann".
std::string_view type_of(std::string_view key);      // "set"; of an article "counter"
std::string_view outermost(std::string_view key);    // "map:ann"
std::string_view last_field(std::string_view key);   // "set:tags"
std::string_view name_in(std::string_view key);      // "ann"
std::string_view surrounding(std::string_view key);  // "map:ann"; empty: it lies in nothing

}  // namespace seedbed::crdt
