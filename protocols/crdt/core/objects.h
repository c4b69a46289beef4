// Objects: one interface to all types, by key and function name. A key begins with the object's
// type. The fields of maps and carts have keys too:
//
//   set:tags            add, remove           an addition wins over a removal
//   strict-set:banned   add, remove           a removal wins over an addition
//   once-set:tickets    add, remove           a removed element cannot be added again
//   log:seen            add                   nothing can be removed
//   register:title      write                 the last writer wins
//   siblings:title      write                 concurrent values are all kept
//   united:ann          write                 siblings that a read merges as carts (carts.h)
//   flag:open           enable, disable       enabling wins
//   strict-flag:open    enable, disable       disabling wins
//   total:visits        increment, decrement  cannot be reset; one entry per replica
//   counter:likes       increment, decrement  can be reset, as a field of a map
//   text:letter         insert, erase         concurrent insertions are not interleaved
//   map:ann             delete, of a field such as map:ann/register:name
//   cart:ann            add, one of each article ("apple pear"); increment, decrement and delete
//                       of an article such as cart:ann/apple
//   orders:ann          (read only)           past orders: a `checkout` of ann's cart empties the
//                                             cart and adds its content here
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

// A client's request to update one object.
struct Wish {
  std::string key;
  std::string function;
  std::string argument;  // the element or the value
  int64_t amount = 0;    // a counter's increment, or a position in a text
  int64_t now = 0;       // the executing replica's wall clock, in microseconds
  // The causal context of a write, which replaces only these updates. nullopt: the whole store.
  std::optional<VersionVector> read = std::nullopt;
};

// Returns the change that executes `wish` on `store`, which `replica` must own. Returns nullopt if
// the object's type does not support the function.
std::optional<Change> change_for(const Wish& wish, const Store& store, ReplicaId replica);

// Returns the value of `key` as canonical text: two texts are equal exactly if the values are.
std::string value_of(const Store& store, std::string_view key);

// Returns the concurrent values of the register `key`.
std::vector<std::string> siblings_of(const Store& store, std::string_view key);

// Returns the index of the only replica that may check out the cart `key`.
size_t taker_of_orders(std::string_view key, size_t replicas);

// The parts of a key. The examples are for "map:ann/set:tags".
std::string_view type_of(std::string_view key);      // "set"; "counter" for a cart's article
std::string_view outermost(std::string_view key);    // "map:ann"
std::string_view last_field(std::string_view key);   // "set:tags"
std::string_view name_in(std::string_view key);      // "ann"
std::string_view surrounding(std::string_view key);  // "map:ann"; empty for a top-level key

}  // namespace seedbed::crdt
