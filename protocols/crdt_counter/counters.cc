#include "protocols/crdt_counter/counters.h"

#include <algorithm>
#include <vector>

namespace seedbed::crdt_counter {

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
  constexpr size_t kEntry = 64;
  size_t bytes = 0;
  for (const auto& [key, counter] : counters)
    bytes += key.size() + kEntry * (1 + entries_of(counter));
  return bytes;
}

void store(const Counters& counters, CountersField* field) {
  for (const auto& [key, counter] : counters) {
    Counter& stored = *field->Add();
    stored.set_key(key);
    const GCounter::Entries& added = counter.added().entries();
    const GCounter::Entries& taken = counter.taken().entries();
    for (auto a = added.begin(), t = taken.begin(); a != added.end() || t != taken.end();) {
      const bool adds = a != added.end() && (t == taken.end() || a->first <= t->first);
      const bool takes = t != taken.end() && (!adds || t->first == a->first);
      Entry& entry = *stored.add_entries();
      entry.set_replica(number(adds ? a->first : t->first));
      if (adds) entry.set_added((a++)->second);
      if (takes) entry.set_taken((t++)->second);
    }
    for (const auto& [to, given] : counter.rights().given()) {
      for (const auto& [from, amount] : given.entries()) {
        Gift& gift = *stored.add_gifts();
        gift.set_from(number(from));
        gift.set_to(number(to));
        gift.set_amount(amount);
      }
    }
  }
}

Counters counters_from(const CountersField& field) {
  Counters counters;
  for (const Counter& stored : field) {
    PNCounter& counter = counters.try_emplace(counters.end(), stored.key())->second;
    for (const Entry& entry : stored.entries()) {
      counter.increment(NodeId{entry.replica()}, entry.added());
      counter.decrement(NodeId{entry.replica()}, entry.taken());
    }
    for (const Gift& gift : stored.gifts()) {
      counter.give(NodeId{gift.from()}, NodeId{gift.to()}, gift.amount());
    }
  }
  return counters;
}

}  // namespace seedbed::crdt_counter
