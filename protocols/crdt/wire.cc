#include "protocols/crdt/wire.h"

#include <algorithm>
#include <string>
#include <utility>

namespace seedbed::crdt {

Dot dot_from(const wire::Name& name) {
  return {.replica = ReplicaId{name.replica()}, .number = name.number()};
}

void store(const Dot& dot, wire::Name* name) {
  name->set_replica(clocks::number(dot.replica));
  name->set_number(dot.number);
}

void store(const VersionVector& version, wire::Version* message) {
  const auto size = static_cast<int>(version.entries().size());
  message->mutable_replicas()->Reserve(size);
  message->mutable_numbers()->Reserve(size);
  for (const auto& [replica, number] : version.entries()) {
    message->add_replicas(clocks::number(replica));
    message->add_numbers(number);
  }
}

VersionVector version_from(const wire::Version& message) {
  VersionVector::Entries entries;
  const int size = std::min(message.replicas_size(), message.numbers_size());
  entries.reserve(size);
  for (int i = 0; i < size; ++i) {
    entries.emplace_back(ReplicaId{message.replicas(i)}, message.numbers(i));
  }
  return VersionVector(std::move(entries));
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
