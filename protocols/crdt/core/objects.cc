#include "protocols/crdt/core/objects.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "protocols/crdt/core/carts.h"
#include "protocols/crdt/core/counters.h"
#include "protocols/crdt/core/flags.h"
#include "protocols/crdt/core/map.h"
#include "protocols/crdt/core/registers.h"
#include "protocols/crdt/core/sets.h"
#include "protocols/crdt/core/value_text.h"
#include "sim/core/hash.h"

namespace seedbed::crdt {
namespace {

using MaybeChange = std::optional<Change>;

struct Type {
  std::string_view name;  // "set"
  MaybeChange (*change)(const Wish& wish, const Store& store, ReplicaId replica);
  std::string (*value)(const Store& store, std::string_view key);
};

template <class Set>
MaybeChange change_set(const Wish& wish, const Store& store, ReplicaId) {
  const Set set(store, wish.key);
  if (wish.function == "add") return set.add(wish.argument);
  if constexpr (requires { set.remove(wish.argument); }) {
    if (wish.function == "remove") return set.remove(wish.argument);
  }
  return std::nullopt;
}

template <class Set>
std::string value_of_set(const Store& store, std::string_view key) {
  return text_of_set(Set(store, key).elements());
}

template <class Flag>
MaybeChange change_flag(const Wish& wish, const Store& store, ReplicaId) {
  const Flag flag(store, wish.key);
  if (wish.function == "enable") return flag.enable();
  if (wish.function == "disable") return flag.disable();
  return std::nullopt;
}

template <class Flag>
std::string value_of_flag(const Store& store, std::string_view key) {
  return text_of_flag(Flag(store, key).is_on());
}

MaybeChange change_register(const Wish& wish, const Store& store, ReplicaId) {
  if (wish.function != "write") return std::nullopt;
  return LastWriterRegister(store, wish.key).write(wish.argument, wish.now, wish.read);
}

std::string value_of_register(const Store& store, std::string_view key) {
  return text_of_register(LastWriterRegister(store, key).value());
}

MaybeChange change_siblings(const Wish& wish, const Store& store, ReplicaId) {
  if (wish.function != "write") return std::nullopt;
  return MultiValueRegister(store, wish.key).write(wish.argument, wish.read);
}

std::string value_of_siblings(const Store& store, std::string_view key) {
  return text_of_set(MultiValueRegister(store, key).values());
}

std::string value_of_united(const Store& store, std::string_view key) {
  Cart cart = united(MultiValueRegister(store, key).values());
  for (const Entry& entry : store.at(key)) {
    if (!store.rules().overrides_other_carts(entry.dot)) continue;
    for (const auto& [article, pieces] : cart_from(entry.value)) cart[article] = pieces;
  }
  return crdt::quoted(to_text(cart));
}

// Orders are a multiset: equal orders are listed separately.
std::string value_of_orders(const Store& store, std::string_view key) {
  std::vector<std::string> orders;
  for (const Entry& entry : store.at(key)) orders.push_back(entry.value);
  std::sort(orders.begin(), orders.end());
  return text_of_set(orders);
}

MaybeChange change_counter(const Wish& wish, const Store& store, ReplicaId replica) {
  const ResettableCounter counter(store, wish.key);
  if (wish.function == "increment") return counter.add(wish.amount, replica);
  if (wish.function == "decrement") return counter.add(-wish.amount, replica);
  return std::nullopt;
}

// A total cannot be a field of a map, because per-replica sums do not support removal.
MaybeChange change_total(const Wish& wish, const Store& store, ReplicaId replica) {
  if (!surrounding(wish.key).empty()) return std::nullopt;
  const TotalCounter counter(store, wish.key);
  if (wish.function == "increment") return counter.add(wish.amount, replica);
  if (wish.function == "decrement") return counter.add(-wish.amount, replica);
  return std::nullopt;
}

std::string value_of_total(const Store& store, std::string_view key) {
  return text_of_counter(TotalCounter(store, key).value());
}

std::string value_of_counter(const Store& store, std::string_view key) {
  return text_of_counter(ResettableCounter(store, key).value());
}

// `amount` is the position. For an erase, `argument` is the number of characters.
MaybeChange change_text(const Wish& wish, const Store&, ReplicaId) {
  if (!surrounding(wish.key).empty()) return std::nullopt;  // a map cannot remove a text
  Edit edit{.position = static_cast<size_t>(std::max<int64_t>(0, wish.amount))};
  if (wish.function == "insert") {
    edit.typed = wish.argument;
  } else if (wish.function == "erase") {
    const char* end = wish.argument.data() + wish.argument.size();
    std::from_chars(wish.argument.data(), end, edit.erased);
  } else {
    return std::nullopt;
  }
  Change change;
  change[wish.key].edit = std::move(edit);
  return change;
}

std::string value_of_text(const Store& store, std::string_view key) {
  const auto text = store.texts().find(key);
  return crdt::quoted(text == store.texts().end() ? "" : text->second.content());
}

// A map has no functions of its own; only its fields can be updated.
MaybeChange change_map(const Wish&, const Store&, ReplicaId) { return std::nullopt; }

// Adds one of each listed article ("apple pear") in a single update.
MaybeChange change_cart(const Wish& wish, const Store& store, ReplicaId replica) {
  if (wish.function != "add") return std::nullopt;
  Cart added;
  for (const std::string_view article : words_in(wish.argument)) ++added[std::string(article)];
  Change change;
  for (const auto& [article, pieces] : added) {
    change.merge(ResettableCounter(store, wish.key + "/" + article).add(pieces, replica));
  }
  return change;
}

std::string value_of_map(const Store& store, std::string_view key) {
  std::vector<std::pair<std::string, std::string>> fields;
  for (std::string& field : Map(store, key).fields()) {
    std::string value = value_of(store, std::string(key) + "/" + field);
    fields.emplace_back(std::move(field), std::move(value));
  }
  return text_of_map(fields);
}

constexpr std::array kTypes = {
    Type{"set", change_set<AddWinsSet>, value_of_set<AddWinsSet>},
    Type{"strict-set", change_set<RemoveWinsSet>, value_of_set<RemoveWinsSet>},
    Type{"once-set", change_set<TwoPhaseSet>, value_of_set<TwoPhaseSet>},
    Type{"log", change_set<GrowOnlySet>, value_of_set<GrowOnlySet>},
    Type{"register", change_register, value_of_register},
    Type{"siblings", change_siblings, value_of_siblings},
    Type{"united", change_siblings, value_of_united},
    Type{"orders", change_map, value_of_orders},
    Type{"flag", change_flag<EnableWinsFlag>, value_of_flag<EnableWinsFlag>},
    Type{"strict-flag", change_flag<DisableWinsFlag>, value_of_flag<DisableWinsFlag>},
    Type{"counter", change_counter, value_of_counter},
    Type{"total", change_total, value_of_total},
    Type{"text", change_text, value_of_text},
    Type{"map", change_map, value_of_map},
    Type{"cart", change_cart, value_of_map},
};

// A checkout: empties the cart `key` and adds its content to the owner's orders.
Change order(const std::string& key, const Store& store) {
  Change change = Map(store, "").remove(key);
  const std::string value = value_of(store, key);
  if (!is_untouched(value)) change["orders:" + std::string(name_in(key))].put = unquoted(value);
  return change;
}

const Type* find_type(std::string_view key) {
  const std::string_view name = type_of(key);
  for (const Type& type : kTypes) {
    if (type.name == name) return &type;
  }
  return nullptr;
}

}  // namespace

std::optional<Change> change_for(const Wish& wish, const Store& store, ReplicaId replica) {
  const Type* type = find_type(wish.key);
  if (type == nullptr) return std::nullopt;
  if (wish.function == "checkout") return order(wish.key, store);
  if (wish.function != "delete") return type->change(wish, store, replica);
  if (surrounding(wish.key).empty()) return std::nullopt;
  return Map(store, surrounding(wish.key)).remove(last_field(wish.key));
}

std::string value_of(const Store& store, std::string_view key) {
  const Type* type = find_type(key);
  return type == nullptr ? "" : type->value(store, key);
}

std::vector<std::string> siblings_of(const Store& store, std::string_view key) {
  if (type_of(key) != "register") return MultiValueRegister(store, key).values();
  const std::optional<std::string> value = LastWriterRegister(store, key).value();
  return value ? std::vector{*value} : std::vector<std::string>();
}

size_t taker_of_orders(std::string_view key, size_t replicas) {
  return hash_bytes(name_in(key)) % replicas;
}

std::string_view type_of(std::string_view key) {
  const std::string_view field = last_field(key);
  const size_t colon = field.find(':');
  return colon == std::string_view::npos ? "counter" : field.substr(0, colon);
}

std::string_view name_in(std::string_view key) {
  const std::string_view object = outermost(key);
  return object.substr(object.find(':') + 1);
}

std::string_view outermost(std::string_view key) { return key.substr(0, key.find('/')); }

std::string_view last_field(std::string_view key) {
  const size_t slash = key.rfind('/');
  return slash == std::string_view::npos ? key : key.substr(slash + 1);
}

std::string_view surrounding(std::string_view key) {
  const size_t slash = key.rfind('/');
  return slash == std::string_view::npos ? std::string_view() : key.substr(0, slash);
}

}  // namespace seedbed::crdt
