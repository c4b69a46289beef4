#include "protocols/crdt/checks/true_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/crdt/checks/cart_contents.h"
#include "protocols/crdt/core/value_text.h"
#include "protocols/crdt/wire.h"
#include "protocols/crdt/words.h"
#include "sim/check/payload.h"
#include "sim/history/operation.h"

namespace seedbed::crdt {
namespace {

using Deeds = std::vector<const Deed*>;

bool seen_by_any(const Deed& deed, const Deeds& others, std::string_view function) {
  return std::any_of(others.begin(), others.end(), [&](const Deed* other) {
    return other->function == function && other->argument == deed.argument && other->sees(deed);
  });
}

// Returns the live updates of exactly `key`. Updates that a removal sees are not live.
Deeds standing(std::string_view key, const Deeds& live) {
  Deeds standing;
  standing.reserve(live.size());
  for (const Deed* deed : live) {
    if (deed->key == key) standing.push_back(deed);
  }
  return standing;
}

std::vector<std::string> sorted(std::vector<std::string> values) {
  std::sort(values.begin(), values.end());
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return values;
}

// The names of a set's add and remove functions.
struct Verbs {
  std::string_view add = "add";
  std::string_view remove = "remove";
};

std::vector<std::string> elements_of(const Deeds& deeds, bool removals_win, Verbs verbs = {}) {
  std::vector<std::string> elements;
  for (const Deed* deed : deeds) {
    if (deed->function != verbs.add) continue;
    const bool gone = removals_win ? std::any_of(deeds.begin(), deeds.end(),
                                                 [&](const Deed* other) {
                                                   return other->function == verbs.remove &&
                                                          other->argument == deed->argument &&
                                                          !seen_by_any(*other, deeds, verbs.add);
                                                 })
                                   : seen_by_any(*deed, deeds, verbs.remove);
    if (!gone) elements.push_back(deed->argument);
  }
  return sorted(std::move(elements));
}

std::vector<std::string> never_removed(const Deeds& deeds) {
  std::vector<std::string> elements;
  for (const Deed* deed : deeds) elements.push_back(deed->argument);
  for (const Deed* deed : deeds) {
    if (deed->function == "remove") std::erase(elements, deed->argument);
  }
  return sorted(std::move(elements));
}

// A flag is a set that can hold one element.
bool is_on(const Deeds& deeds, bool removals_win) {
  return !elements_of(deeds, removals_win, {.add = "enable", .remove = "disable"}).empty();
}

// Writes that no other write sees.
Deeds latest(const Deeds& deeds) {
  Deeds latest;
  for (const Deed* deed : deeds) {
    const bool replaced = std::any_of(deeds.begin(), deeds.end(),
                                      [&](const Deed* other) { return other->replaces(*deed); });
    if (!replaced) latest.push_back(deed);
  }
  return latest;
}

int64_t sum_of(const Deeds& deeds) {
  int64_t sum = 0;
  for (const Deed* deed : deeds) {
    sum += deed->function == "decrement" ? -deed->amount : deed->amount;
  }
  return sum;
}

// Splits an add of "apple pear" to a cart into one increment per article.
std::vector<Deed> one_of_each(const Deed& deed) {
  std::vector<Deed> deeds;
  for (const std::string& article : listed_articles(deed.argument)) {
    deeds.push_back(deed);
    deeds.back().key += "/" + article;
    deeds.back().function = "increment";
    deeds.back().amount = 1;
  }
  if (deeds.empty()) deeds.push_back(deed);  // it changes nothing, but has a dot
  return deeds;
}

}  // namespace

std::string Deed::in_words() const { return crdt::in_words(asked); }

Fact fact(const Deed& deed, std::string text) {
  return {.event = deed.event, .time = deed.time, .node = deed.node, .text = std::move(text)};
}

const Deed* last_by_stamp(const Deeds& writes) {
  const auto last =
      std::max_element(writes.begin(), writes.end(), [](const Deed* a, const Deed* b) {
        return std::pair(a->stamp, a->dot) < std::pair(b->stamp, b->dot);
      });
  return last == writes.end() ? nullptr : *last;
}

std::string_view object_of(std::string_view key) { return key.substr(0, key.find('/')); }

std::string name_of(std::string_view key) {
  const std::string_view object = object_of(key);
  return std::string(object.substr(object.find(':') + 1));
}

bool TrueHistory::needs(Topic topic) { return is_about<wire::Made>(topic); }

void TrueHistory::follow(const TraceEvent& event) {
  if (event.index == last_ && event.index != kNoEvent) return;
  const auto* made = payload_as<wire::Made>(event);
  if (made == nullptr) return;
  last_ = event.index;
  const wire::Change::Request& request = made->request();
  Deed deed;
  deed.dot = dot_from(made->name());
  deed.seen = version_from(made->seen());
  deed.key = request.key();
  deed.function = request.function();
  deed.argument = request.argument();
  deed.amount = request.amount();
  deed.stamp = deed.clock = made->now();
  deed.asked = operation_of(request.has_meant() ? request.meant() : request);
  deed.event = event.index;
  deed.time = event.time;
  deed.node = event.node;
  deed.client = NodeId{made->client()};
  deed.operation = request.operation();
  if (request.has_read()) deed.read = version_from(request.read());
  if (deed.function == "checkout") return add(order(deed));
  if (deed.function == "add" && type_named_by(deed.key) == "cart") return add(one_of_each(deed));
  std::vector<Deed> deeds;
  deeds.push_back(std::move(deed));
  add(std::move(deeds));
}

// Splits a checkout into a deletion of the cart and an addition to the owner's orders.
std::vector<Deed> TrueHistory::order(const Deed& deed) {
  std::vector<Deed> deeds{deed, deed};
  deeds.front().function = "delete";
  deeds.back().key = "orders" + deed.key.substr(deed.key.find(':'));
  const std::string all = value(deed.key, deed.seen);
  deeds.back().argument = unquoted(all);
  if (is_untouched(all)) deeds.pop_back();
  return deeds;
}

void TrueHistory::add(std::vector<Deed> deeds) {
  const clocks::Dot dot = deeds.front().dot;
  for (Deed& deed : deeds) {
    deed.sequence = ++sequence_;
    deed.stamped_by = deed.node;
    if (type_named_by(deed.key) != "register" || deed.function != "write") continue;
    // The stamp exceeds the stamps of all writes that the replica had seen.
    for (const Deed* before : concurrent_writes(deed.key, deed.seen)) {
      if (before->stamp < deed.stamp) continue;
      deed.stamp = before->stamp + 1;
      deed.stamped_by = before->stamped_by;
    }
  }
  std::vector<Deed>& kept = deeds_[dot];
  // If the dot is in use, a crash lost the earlier update before it was visible.
  for (const Deed& lost : kept) {
    of_object_[object_of(lost.key)].forget(dot);
    if (type_named_by(lost.key) == "text") texts_[lost.key].forget(dot);
  }
  kept = std::move(deeds);
  for (const Deed& deed : kept) {
    if (type_named_by(deed.key) == "text") texts_[deed.key].add(deed);
    of_object_[object_of(deed.key)].add(deed);
  }
}

const Deed* TrueHistory::find(const clocks::Dot& dot) const {
  const auto place = deeds_.find(dot);
  return place == deeds_.end() ? nullptr : &place->second.front();
}

Deeds TrueHistory::updates_of(std::string_view key, const clocks::VersionVector& seen) const {
  const auto object = of_object_.find(object_of(key));
  return object == of_object_.end() ? Deeds() : object->second.between({}, seen);
}

Deeds TrueHistory::live_updates(std::string_view key, const clocks::VersionVector& seen) const {
  return of_object_[object_of(key)].at(seen).live;
}

Deeds TrueHistory::concurrent_writes(std::string_view key,
                                     const clocks::VersionVector& seen) const {
  return latest(standing(key, live_updates(key, seen)));
}

void TrueHistory::add_changed_objects(const clocks::VersionVector& known,
                                      const clocks::VersionVector& seen,
                                      std::vector<std::string_view>& objects) const {
  for (const auto& [replica, number] : seen.entries()) {
    if (number <= known.of(replica)) continue;
    const auto end = deeds_.upper_bound({.replica = replica, .number = number});
    for (auto update = deeds_.lower_bound(known.next(replica)); update != end; ++update) {
      for (const Deed& deed : update->second) objects.push_back(object_of(deed.key));
    }
  }
}

std::string TrueHistory::value(const std::string& key, const clocks::VersionVector& seen) {
  if (type_named_by(key) == "text") {
    const auto text = texts_.find(key);
    return crdt::quoted(text == texts_.end() ? "" : text->second.value(seen));
  }
  ObjectHistory::Snapshot& object = of_object_[object_of(key)].at(seen);
  if (key != object_of(key)) return value_of(key, object.live);
  if (!object.value) object.value = value_of(key, object.live);
  return *object.value;
}

std::string TrueHistory::value_of(std::string_view key, const Deeds& visible) const {
  const std::string_view type = type_named_by(key);
  if (type == "map" || type == "cart") return value_of_map(key, visible);
  const Deeds deeds = standing(key, visible);
  const bool removals_win = type.starts_with("strict-");
  if (type == "set" || type == "strict-set" || type == "log") {
    return text_of_set(elements_of(deeds, removals_win));
  }
  if (type == "once-set") return text_of_set(never_removed(deeds));
  if (type == "flag" || type == "strict-flag") return text_of_flag(is_on(deeds, removals_win));
  if (type == "counter" || type == "total") return text_of_counter(sum_of(deeds));
  if (type == "siblings" || type == "united" || type == "orders") {
    std::vector<std::string> values;
    for (const Deed* write : type == "orders" ? deeds : latest(deeds)) {
      values.push_back(write->argument);
    }
    std::sort(values.begin(), values.end());
    if (type == "united") return crdt::quoted(cart_text(union_of_carts(values)));
    return text_of_set(type == "orders" ? values : sorted(std::move(values)));
  }
  const Deed* last = last_by_stamp(latest(deeds));
  return text_of_register(last == nullptr ? std::nullopt : std::optional(last->argument));
}

// A field exists while it has an entry. Increments that sum to zero are entries, and so are the
// removals of a remove-wins or two-phase type.
std::string TrueHistory::value_of_map(std::string_view key, const Deeds& visible) const {
  std::vector<std::string> names;
  for (const Deed* deed : visible) {
    if (!lies_in(deed->key, key)) continue;
    const std::string_view below = std::string_view(deed->key).substr(key.size() + 1);
    names.emplace_back(below.substr(0, below.find('/')));
  }
  std::vector<std::pair<std::string, std::string>> fields;
  for (std::string& name : sorted(std::move(names))) {
    const std::string field = std::string(key) + "/" + name;
    std::string value = value_of(field, visible);
    const std::string_view type = type_named_by(field);
    const bool is_there = type == "counter" || type == "once-set" || type.starts_with("strict-")
                              ? !standing(field, visible).empty()
                              : value != "{}" && value != "nothing" && value != "off";
    if (is_there) fields.emplace_back(std::move(name), std::move(value));
  }
  return text_of_map(fields);
}

}  // namespace seedbed::crdt
