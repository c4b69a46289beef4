#include "protocols/crdt_counter/invariants_tallies.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

namespace seedbed::crdt_counter {

// The tallies that each counter has had, by the number of the first state with each.
struct TallyLog {
  using ByState = std::map<uint64_t, std::shared_ptr<const Tally>, std::greater<>>;
  std::map<std::string, ByState, std::less<>> counters;
};

namespace {

using Shared = std::shared_ptr<const Tally>;

// Visits the counts of `counter`, in order of their sources if store() produced it.
template <class Visit>
void for_each_part(const Counter& counter, Visit visit) {
  const auto part = [&](uint32_t replica, uint64_t what, uint64_t count) {
    if (count > 0) visit(VersionPart{Source{NodeId{replica}, what}.code(), count});
  };
  for (const Entry& entry : counter.entries()) part(entry.replica(), Source::kAdded, entry.added());
  for (const Entry& entry : counter.entries()) part(entry.replica(), Source::kTaken, entry.taken());
  for (const Gift& gift : counter.gifts()) {
    part(gift.from(), Source::kGiven + gift.to(), gift.amount());
  }
}

void add(const VersionPart& part, StateVersion* version) {
  auto place = version->end();
  while (place != version->begin() && std::prev(place)->source >= part.source) --place;
  if (place != version->end() && place->source == part.source) {
    place->count += part.count;
  } else {
    version->insert(place, part);
  }
}

size_t number_of_fields(const Counter& counter) {
  return 1 + 3 * static_cast<size_t>(counter.entries_size() + counter.gifts_size());
}

// Returns Tally::fields of `counter`.
std::vector<uint64_t> fields_of(const Counter& counter) {
  std::vector<uint64_t> fields(number_of_fields(counter));
  auto field = fields.begin();
  *field++ = static_cast<uint64_t>(counter.entries_size());
  for (const Entry& entry : counter.entries()) {
    *field++ = entry.replica();
    *field++ = entry.added();
    *field++ = entry.taken();
  }
  for (const Gift& gift : counter.gifts()) {
    *field++ = gift.from();
    *field++ = gift.to();
    *field++ = gift.amount();
  }
  return fields;
}

// True if read() would produce `tally` from `counter`. A false negative only costs a read().
[[gnu::flatten]] bool is(const Tally& tally, const Counter& counter) {
  if (tally.fields.size() != number_of_fields(counter)) return false;
  const uint64_t* field = tally.fields.data();
  if (*field++ != static_cast<uint64_t>(counter.entries_size())) return false;
  for (const Entry& entry : counter.entries()) {
    if (field[0] != entry.replica() || field[1] != entry.added() || field[2] != entry.taken()) {
      return false;
    }
    field += 3;
  }
  for (const Gift& gift : counter.gifts()) {
    if (field[0] != gift.from() || field[1] != gift.to() || field[2] != gift.amount()) return false;
    field += 3;
  }
  return tally.key == counter.key();
}
[[gnu::flatten]] bool is(const Tally& tally, const std::string& bytes) {
  return !bytes.empty() && tally.bytes == bytes;
}

std::optional<Tally> read(const Counter& counter) {
  return Tally{.key = counter.key(), .version = version_of(counter), .fields = fields_of(counter)};
}
std::optional<Tally> read(const std::string& bytes, Counter& counter) {
  if (!counter.ParseFromString(bytes)) return std::nullopt;
  return Tally{.key = counter.key(), .version = version_of(counter), .bytes = bytes};
}

[[gnu::flatten]] Tallies::List::const_iterator place_of(const Tallies::List& all,
                                                        std::string_view key) {
  return std::partition_point(all.begin(), all.end(),
                              [&](const Shared& tally) { return tally->key < key; });
}

// Replicas list each counter once, sorted by key. Other lists are sorted, and duplicates summed.
void put(Tally tally, Tallies* state) {
  Tallies::List& all = state->all;
  const bool in_order = all.empty() || all.back()->key < tally.key;
  auto place = in_order ? all.cend() : place_of(all, tally.key);
  if (place != all.cend() && (*place)->key == tally.key) {
    for (const VersionPart& part : (*place)->version) add(part, &tally.version);
    tally.bytes.clear();
    tally.fields.clear();
    place = all.erase(place);
  }
  all.insert(place, std::make_shared<const Tally>(std::move(tally)));
  if (in_order) {
    state->changed.push_back(all.back());
  } else {
    state->changed = all;
  }
}

// `scratch` is passed on to read().
template <class Field, class... Scratch>
std::shared_ptr<const Tallies> after(const std::shared_ptr<const Tallies>& last,
                                     const Field& counters, Scratch&... scratch) {
  const Tallies none;
  const Tallies& before = last ? *last : none;
  before.whole();
  auto [old, listed] =
      std::mismatch(before.all.begin(), before.all.end(), counters.begin(), counters.end(),
                    [](const Shared& tally, const auto& counter) { return is(*tally, counter); });
  if (last && old == before.all.end() && listed == counters.end()) return last;

  Tallies now{.all = {}, .changed = {}, .number = before.number + 1, .shrunk = before.shrunk};
  now.all.reserve(static_cast<size_t>(counters.size()));
  now.all.assign(before.all.begin(), old);
  // Keys in now.all are less than that of `old`.
  for (; listed != counters.end(); ++listed) {
    if (old != before.all.end() && is(**old, *listed)) {
      now.all.push_back(*old++);
      continue;
    }
    std::optional<Tally> tally = read(*listed, scratch...);
    if (!tally) return nullptr;
    for (; old != before.all.end() && (*old)->key <= tally->key; ++old) {
      const bool kept = (*old)->key == tally->key && contains(tally->version, (*old)->version);
      if (!kept) now.shrunk = now.number;
    }
    put(*std::move(tally), &now);
  }
  if (old != before.all.end()) now.shrunk = now.number;
  const auto same = [](const Shared& one, const Shared& other) {
    return one == other || (one->key == other->key && one->version == other->version);
  };
  if (last &&
      std::equal(now.all.begin(), now.all.end(), before.all.begin(), before.all.end(), same)) {
    return last;
  }
  for (const Shared& tally : now.all) now.entries += tally->version.size();
  return std::make_shared<const Tallies>(std::move(now));
}

template <class Field, class... Scratch>
std::shared_ptr<const Tallies> with_changes(const std::shared_ptr<const Tallies>& last,
                                            const Field& changes, Scratch&... scratch) {
  if (!last) return after(last, changes, scratch...);
  if (changes.empty()) return last;
  Tallies now{.all = {},
              .changed = {},
              .number = last->number + 1,
              .shrunk = last->shrunk,
              .entries = last->entries,
              .log = last->log};
  if (!now.log) {
    now.log = std::make_shared<TallyLog>();
    for (const Shared& tally : last->all) now.log->counters[tally->key][last->number] = tally;
  }
  for (const auto& listed : changes) {
    std::optional<Tally> tally = read(listed, scratch...);
    if (!tally) return nullptr;
    const StateVersion& old = last->version(tally->key);
    if (!contains(tally->version, old)) now.shrunk = now.number;
    now.entries += tally->version.size() - old.size();
    now.changed.push_back(std::make_shared<const Tally>(*std::move(tally)));
  }
  for (const Shared& tally : now.changed) now.log->counters[tally->key][now.number] = tally;
  now.logged = now.log->counters.size();
  return std::make_shared<const Tallies>(std::move(now));
}

}  // namespace

StateVersion version_of(const Counter& counter) {
  StateVersion version;
  version.reserve(static_cast<size_t>(2 * counter.entries_size() + counter.gifts_size()));
  for_each_part(counter, [&](const VersionPart& part) { add(part, &version); });
  return version;
}

Amounts amounts_in(const StateVersion& version) {
  Amounts amounts;
  for (const VersionPart& part : version) {
    const uint64_t what = Source::from(part.source).what;
    if (what == Source::kAdded) amounts.added += part.count;
    if (what == Source::kTaken) amounts.taken += part.count;
  }
  return amounts;
}

const Tallies::List& Tallies::whole() const {
  if (!log || !all.empty()) return all;
  for (const auto& [key, by_state] : log->counters) {
    const auto tally = by_state.lower_bound(number);
    if (tally != by_state.end()) all.push_back(tally->second);
  }
  return all;
}

const Tallies::List& Tallies::changed_since(uint64_t state) const {
  static const List none;
  if (state == number) return none;
  return state + 1 == number ? changed : whole();
}

[[gnu::flatten]] const StateVersion& Tallies::version(std::string_view key) const {
  static const StateVersion nothing;
  if (log) {
    const auto counter = log->counters.find(key);
    if (counter == log->counters.end()) return nothing;
    const auto tally = counter->second.lower_bound(number);
    return tally == counter->second.end() ? nothing : tally->second->version;
  }
  const auto place = place_of(all, key);
  return place != all.end() && (*place)->key == key ? (*place)->version : nothing;
}

int64_t Tallies::value(std::string_view key) const {
  const Amounts amounts = amounts_in(version(key));
  return static_cast<int64_t>(amounts.added - amounts.taken);
}

std::shared_ptr<const Tallies> tallies_after(const std::shared_ptr<const Tallies>& last,
                                             const CountersField& counters) {
  return after(last, counters);
}

std::shared_ptr<const Tallies> tallies_after(const std::shared_ptr<const Tallies>& last,
                                             const PiecesField& counters) {
  Counter scratch;
  return after(last, counters, scratch);
}

std::shared_ptr<const Tallies> tallies_after(const std::shared_ptr<const Tallies>& last,
                                             const PiecesField& counters, Counter& scratch) {
  return after(last, counters, scratch);
}

std::shared_ptr<const Tallies> tallies_with(const std::shared_ptr<const Tallies>& last,
                                            const CountersField& changes) {
  return with_changes(last, changes);
}

std::shared_ptr<const Tallies> tallies_with(const std::shared_ptr<const Tallies>& last,
                                            const PiecesField& changes, Counter& scratch) {
  return with_changes(last, changes, scratch);
}

}  // namespace seedbed::crdt_counter
