#include "protocols/crdt/wire.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace seedbed::crdt {
namespace {

// Uses raw pointers, because each indexed access to a repeated field is a library call.
template <class Visit>
void for_each_dot(const wire::Version& message, Visit visit) {
  const int size = std::min(message.replicas_size(), message.numbers_size());
  const uint64_t* replicas = message.replicas().data();
  const uint64_t* numbers = message.numbers().data();
  for (int i = 0; i < size; ++i) visit(Dot{ReplicaId{replicas[i]}, numbers[i]});
}

}  // namespace

Dot dot_from(const wire::Name& name) {
  return {.replica = ReplicaId{name.replica()}, .number = name.number()};
}

void store(const Dot& dot, wire::Name* name) {
  name->set_replica(clocks::number(dot.replica));
  name->set_number(dot.number);
}

void store(const VersionVector& version, wire::Version* message) {
  const auto size = static_cast<int>(version.entries().size());
  if (size == 0) return;
  message->mutable_replicas()->Reserve(message->replicas_size() + size);
  message->mutable_numbers()->Reserve(message->numbers_size() + size);
  uint64_t* replicas = message->mutable_replicas()->AddNAlreadyReserved(size);
  uint64_t* numbers = message->mutable_numbers()->AddNAlreadyReserved(size);
  for (const auto& [replica, number] : version.entries()) {
    *replicas++ = clocks::number(replica);
    *numbers++ = number;
  }
}

VersionVector version_from(const wire::Version& message) {
  VersionVector::Entries entries;
  entries.reserve(message.replicas_size());
  for_each_dot(message, [&](const Dot& dot) { entries.emplace_back(dot.replica, dot.number); });
  return VersionVector(std::move(entries));
}

bool contains(const VersionVector& version, const wire::Version& message) {
  // Both usually list the same replicas in the same order, which saves the search.
  auto entry = version.entries().begin();
  const auto end = version.entries().end();
  bool has_all = true;
  for_each_dot(message, [&](const Dot& dot) {
    const bool is_aligned = entry != end && entry->first == dot.replica;
    if ((is_aligned ? (entry++)->second : version.of(dot.replica)) < dot.number) has_all = false;
  });
  return has_all;
}

bool merge(const wire::Version& message, VersionVector* version) {
  if (contains(*version, message)) return false;
  for_each_dot(message, [&](const Dot& dot) { version->add(dot); });
  return true;
}

void store(const Update& update, wire::Update* message) {
  store(update.dot, message->mutable_name());
  if (!update.after.empty()) store(update.after, message->mutable_after());
  if (!update.clock.empty()) store(update.clock, message->mutable_clock());
  for (const auto& [path, part] : update.change) {
    wire::Part& to = *message->add_parts();
    to.set_path(path);
    for (const Dot& dot : part.taken) store(dot, to.add_taken());
    if (part.put) to.set_put(*part.put);
    if (part.edited) *to.mutable_edited() = *part.edited;
  }
}

Update update_from(const wire::Update& message) {
  Update update{.dot = dot_from(message.name()),
                .after = version_from(message.after()),
                .change = {},
                .clock = version_from(message.clock())};
  for (const wire::Part& from : message.parts()) {
    Part& part = update.change[from.path()];
    for (const wire::Name& name : from.taken()) part.taken.push_back(dot_from(name));
    if (from.has_put()) part.put = from.put();
    if (from.has_edited()) part.edited = from.edited();
  }
  return update;
}

void store(const Store& state, wire::State* message) {
  for (const auto& [path, entries] : state.paths()) {
    wire::Place& place = *message->add_places();
    place.set_path(path);
    for (const Entry& entry : entries) {
      place.add_replicas(clocks::number(entry.dot.replica));
      place.add_numbers(entry.dot.number);
      place.add_values(entry.value);
    }
  }
  for (const auto& [path, text] : state.texts()) {
    wire::TextPlace& place = *message->add_texts();
    place.set_path(path);
    *place.mutable_text() = text.state();
  }
  store(state.seen(), message->mutable_seen());
}

Store store_from(const wire::State& message, Rules rules) {
  Store::Paths paths;
  for (const wire::Place& place : message.places()) {
    Entries& entries = paths[place.path()];
    const int size = std::min({place.replicas_size(), place.numbers_size(), place.values_size()});
    for (int i = 0; i < size; ++i) {
      const Dot dot{.replica = ReplicaId{place.replicas(i)}, .number = place.numbers(i)};
      entries.push_back({.dot = dot, .value = place.values(i)});
    }
  }
  Store::Texts texts;
  for (const wire::TextPlace& place : message.texts()) {
    std::optional<text::Text> text = text::Text::from(place.text(), rules.of_text());
    if (text) texts.emplace(place.path(), *std::move(text));
  }
  return Store::restored(std::move(paths), std::move(texts), version_from(message.seen()), rules);
}

}  // namespace seedbed::crdt
