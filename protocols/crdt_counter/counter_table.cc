#include "protocols/crdt_counter/counter_table.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"

namespace seedbed::crdt_counter {

[[gnu::flatten]] size_t CounterTable::place_of(std::string_view key) const {
  const auto before = [&](const Row& row) { return row.key < key; };
  return static_cast<size_t>(std::partition_point(rows_.begin(), rows_.end(), before) -
                             rows_.begin());
}

[[gnu::flatten]] const PNCounter* CounterTable::find(std::string_view key) const {
  const size_t place = place_of(key);
  return place < rows_.size() && rows_[place].key == key ? &rows_[place].counter : nullptr;
}

bool CounterTable::merge(std::string_view key, const PNCounter& theirs, const Rules& rules) {
  return merge_at(place_of(key), key, theirs, rules);
}

bool CounterTable::merge(const Counters& theirs, const Rules& rules) {
  bool news = false;
  for (const auto& [key, counter] : theirs) news |= merge(key, counter, rules);
  return news;
}

bool CounterTable::merge(const CounterTable& theirs, const Rules& rules) {
  bool news = false;
  size_t place = 0;
  for (const Row& row : theirs.rows_) {
    while (place < rows_.size() && rows_[place].key < row.key) ++place;
    news |= merge_at(place++, row.key, row.counter, rules);
  }
  return news;
}

bool CounterTable::merge_at(size_t place, std::string_view key, const PNCounter& theirs,
                            const Rules& rules) {
  CountersField& reported = *report_.mutable_counters();
  const auto index = static_cast<int>(place);
  const bool is_new = place == rows_.size() || rows_[place].key != key;
  if (is_new) {
    rows_.insert(rows_.begin() + index, Row{.key = std::string(key), .counter = {}});
    reported.Add()->set_key(rows_[place].key);
    std::rotate(reported.pointer_begin() + index, reported.pointer_end() - 1,
                reported.pointer_end());
  }
  Row& row = rows_[place];
  if (!row.counter.merge(theirs, rules) && !is_new) return false;
  Counter& stored = reported[index];
  stored.clear_entries();
  stored.clear_gifts();
  store_beyond(row.counter, PNCounter(), &stored);
  INVARIANT(bytes_ >= row.bytes, "the size of the table does not include the counter {}", key);
  bytes_ -= std::exchange(row.bytes, bytes_of(key, row.counter));
  bytes_ += row.bytes;
  ++version_;
  if (!keys_by_version_.empty()) {
    keys_by_version_.erase(row.version);
    keys_by_version_.emplace(version_, key);
  }
  row.version = version_;
  row.serialized.clear();
  row.frozen.reset();
  snapshot_.reset();
  return true;
}

std::vector<const Counter*> CounterTable::changed_since(uint64_t version) {
  if (keys_by_version_.empty()) {
    for (const Row& row : rows_) keys_by_version_.emplace(row.version, row.key);
  }
  std::vector<const Counter*> changed;
  for (auto next = keys_by_version_.upper_bound(version); next != keys_by_version_.end(); ++next) {
    changed.push_back(&report_.counters(static_cast<int>(place_of(next->second))));
  }
  std::sort(changed.begin(), changed.end(),
            [](const Counter* a, const Counter* b) { return a->key() < b->key(); });
  return changed;
}

void CounterTable::store(PiecesField* field) {
  int index = 0;
  for (Row& row : rows_) {
    if (row.serialized.empty()) (void)report_.counters(index).SerializeToString(&row.serialized);
    *field->Add() = row.serialized;
    ++index;
  }
}

const std::shared_ptr<const Snapshot>& CounterTable::snapshot() {
  if (snapshot_ != nullptr) return snapshot_;
  Snapshot all;
  all.reserve(rows_.size());
  for (Row& row : rows_) {
    if (!row.frozen) row.frozen = std::make_shared<const NamedCounter>(row.key, row.counter);
    all.push_back(row.frozen);
  }
  snapshot_ = std::make_shared<const Snapshot>(std::move(all));
  return snapshot_;
}

}  // namespace seedbed::crdt_counter
