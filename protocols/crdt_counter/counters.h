// Counters by name, and how they travel.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt_counter/counter.h"
#include "protocols/crdt_counter/crdt_counter.pb.h"

namespace seedbed::crdt_counter {

using Counters = std::map<std::string, PNCounter>;

// Counters at one moment, by key. Those that have not changed are shared with earlier snapshots.
using NamedCounter = Counters::value_type;
using Snapshot = std::vector<std::shared_ptr<const NamedCounter>>;

// Learns what `theirs` knows. True if that is something new.
bool merge(Counters& mine, const Counters& theirs, const Rules& rules = Rules());

// Added, taken and given.
size_t entries_of(const PNCounter& counter);
// About how much memory they take.
size_t bytes_of(const Counters& counters);
size_t bytes_of(std::string_view key, const PNCounter& counter);

// To and from the field `counters` of Gossip, StoredState and StateReport.
using CountersField = google::protobuf::RepeatedPtrField<Counter>;
void store(const Counters& counters, CountersField* field);
Counters counters_from(const CountersField& field);
// The same for one of them, without its key. What is stored is counter.beyond(known).
void store_beyond(const PNCounter& counter, const PNCounter& known, Counter* stored);
PNCounter counter_from(const Counter& stored);
// Whether a merge of counter_from(told), as store() makes it, would change `mine`.
bool is_news(const Counter& told, const PNCounter& mine, const Rules& rules);
// Of StoredPieces.
using PiecesField = google::protobuf::RepeatedPtrField<std::string>;

}  // namespace seedbed::crdt_counter
