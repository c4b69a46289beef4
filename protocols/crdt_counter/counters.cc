#include "protocols/crdt_counter/counters.h"

#include <algorithm>

namespace seedbed::crdt_counter {
namespace {

void add(const Counter& stored, PNCounter* counter) {
  for (const Entry& entry : stored.entries()) {
    counter->increment(NodeId{entry.replica()}, entry.added());
    counter->decrement(NodeId{entry.replica()}, entry.taken());
  }
  for (const Gift& gift : stored.gifts()) {
    counter->give(NodeId{gift.from()}, NodeId{gift.to()}, gift.amount());
  }
}

}  // namespace

bool merge(Counters& mine, const Counters& theirs, const Rules& rules) {
  bool news = false;
  for (const auto& [key, counter] : theirs) {
    const auto [place, is_new] = mine.try_emplace(key);
    const bool grown = place->second.merge(counter, rules);
    news |= is_new || grown;
  }
  return news;
}

size_t entries_of(const PNCounter& counter) {
  size_t entries = counter.added().entries().size() + counter.taken().entries().size();
  for (const auto& [to, given] : counter.rights().given()) entries += given.entries().size();
  return entries;
}

size_t bytes_of(const Counters& counters) {
  size_t bytes = 0;
  for (const auto& [key, counter] : counters) bytes += bytes_of(key, counter);
  return bytes;
}

size_t bytes_of(std::string_view key, const PNCounter& counter) {
  constexpr size_t kEntry = 64;
  return key.size() + kEntry * (1 + entries_of(counter));
}

void store(const Counters& counters, CountersField* field) {
  for (const auto& [key, counter] : counters) {
    Counter& stored = *field->Add();
    stored.set_key(key);
    store_beyond(counter, PNCounter(), &stored);
  }
}

void store_beyond(const PNCounter& counter, const PNCounter& known, Counter* stored) {
  const GCounter::Entries& added = counter.added().entries();
  const GCounter::Entries& taken = counter.taken().entries();
  for (auto a = added.begin(), t = taken.begin(); a != added.end() || t != taken.end();) {
    const bool adds = a != added.end() && (t == taken.end() || a->first <= t->first);
    const bool takes = t != taken.end() && (!adds || t->first == a->first);
    const NodeId replica = adds ? a->first : t->first;
    const uint64_t plus = adds ? (a++)->second : 0;
    const uint64_t minus = takes ? (t++)->second : 0;
    const bool more_added = plus > known.added().entry(replica);
    const bool more_taken = minus > known.taken().entry(replica);
    if (!more_added && !more_taken) continue;
    Entry& entry = *stored->add_entries();
    entry.set_replica(number(replica));
    if (more_added) entry.set_added(plus);
    if (more_taken) entry.set_taken(minus);
  }
  const auto& known_gifts = known.rights().given();
  for (const auto& [to, given] : counter.rights().given()) {
    const auto place = known_gifts.find(to);
    for (const auto& [from, amount] : given.entries()) {
      if (place != known_gifts.end() && amount <= place->second.entry(from)) continue;
      Gift& gift = *stored->add_gifts();
      gift.set_from(number(from));
      gift.set_to(number(to));
      gift.set_amount(amount);
    }
  }
}

PNCounter counter_from(const Counter& stored) {
  PNCounter counter;
  add(stored, &counter);
  return counter;
}

bool is_news(const Counter& told, const PNCounter& mine, const Rules& rules) {
  const auto changes = [](const Rules& by, uint64_t known, uint64_t theirs) {
    return by.merged(known, theirs) != known;
  };
  for (const Entry& entry : told.entries()) {
    const NodeId replica{entry.replica()};
    if (changes(rules, mine.added().entry(replica), entry.added())) return true;
    if (changes(rules, mine.taken().entry(replica), entry.taken())) return true;
  }
  const auto& given = mine.rights().given();
  return std::any_of(told.gifts().begin(), told.gifts().end(), [&](const Gift& gift) {
    const auto to = given.find(NodeId{gift.to()});
    const uint64_t known = to == given.end() ? 0 : to->second.entry(NodeId{gift.from()});
    return changes(rules.of_rights(), known, gift.amount());
  });
}

Counters counters_from(const CountersField& field) {
  Counters counters;
  for (const Counter& stored : field) {
    add(stored, &counters.try_emplace(counters.end(), stored.key())->second);
  }
  return counters;
}

}  // namespace seedbed::crdt_counter
