// Table: a sorted map that keeps its entries as the bytes which a checkpoint has of them. So an
// entry takes no allocation, a search touches one small array, and a checkpoint is mere copying.
//
//   Table<std::string_view, int64_t> rows;
//   rows.put("apples/shelf", 7);
//   rows.find("apples/shelf").value_or(0)
//   for (const auto& [name, value] : rows) ...
//
// A key is a string_view or a uint64_t; a value is a field (fields.h). The table copies what it is
// given. What it returns are views, which last, as iterators do, until it is changed: so they must
// not be put into the same table.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/services/fields.h"
#include "sim/core/bytes.h"

namespace seedbed::services {

// The part of a Table that knows no types; private to it. An entry begins with its key.
class SortedEntries {
 public:
  // Where a key is, or would be.
  struct Place {
    size_t index = 0;
    bool found = false;
  };
  // Sorts as the key does: a number, or the first bytes of a string and how many there are.
  struct Head {
    uint64_t high = 0;
    uint64_t low = 0;
    auto operator<=>(const Head&) const = default;
  };
  struct Key {
    explicit Key(uint64_t number) : head{.high = number} {}
    explicit Key(std::string_view key);
    Head head;
    std::string_view text;  // if the head does not hold all of it
  };

  size_t size() const { return slots_.size(); }
  Place place_of(const Key& key) const;
  std::string_view at(size_t index) const { return bytes_of(slots_[index]); }

  // `write(ByteWriter&)` adds the bytes of the entry.
  template <class Write>
  void put(const Key& key, Write write) {
    const size_t offset = pool_.size();
    write(pool_);
    enter(key, offset);
  }
  void erase(size_t first, size_t count);

  // Of what write() writes.
  size_t size_in_bytes() const { return sizeof(uint64_t) + pool_.size() - dead_; }
  void write(ByteWriter& out) const;

 private:
  struct Slot {
    Head head;
    uint32_t offset = 0;
    uint32_t size = 0;
  };

  std::string_view bytes_of(const Slot& slot) const {
    return {pool_.bytes().data() + slot.offset, slot.size};
  }
  void enter(const Key& key, size_t offset);
  void compact_if_due();

  std::vector<Slot> slots_;  // by key
  ByteWriter pool_;          // entries, as they came
  size_t dead_ = 0;          // bytes of those that were replaced or erased
};

template <class Key, class Value>
class Table {
 public:
  using Entry = std::pair<Key, Value>;

  class Iterator {
   public:
    Iterator(const SortedEntries& entries, size_t index) : entries_(&entries), index_(index) {}
    Entry operator*() const {
      ByteReader in(entries_->at(index_));
      return read_field<Entry>(in);
    }
    Iterator& operator++() {
      ++index_;
      return *this;
    }
    bool operator==(const Iterator&) const = default;

   private:
    const SortedEntries* entries_;
    size_t index_;
  };
  struct Range {
    Iterator first;
    Iterator last;
    Iterator begin() const { return first; }
    Iterator end() const { return last; }
  };

  Table() = default;
  Table(std::initializer_list<Entry> entries) {
    for (const auto& [key, value] : entries) put(key, value);
  }

  bool empty() const { return size() == 0; }
  size_t size() const { return entries_.size(); }
  Iterator begin() const { return {entries_, 0}; }
  Iterator end() const { return {entries_, size()}; }
  Iterator lower_bound(Key key) const { return {entries_, place_of(key).index}; }
  // The entries with that key or a greater one.
  Range from(Key key) const { return {lower_bound(key), end()}; }
  // The entries whose keys begin so.
  Range starting_with(std::string_view prefix) const {
    const Iterator first = lower_bound(prefix);
    Iterator last = first;
    while (last != end() && (*last).first.starts_with(prefix)) ++last;
    return {first, last};
  }
  bool contains(Key key) const { return place_of(key).found; }
  std::optional<Value> find(Key key) const {
    const auto [index, found] = place_of(key);
    if (!found) return std::nullopt;
    return (*Iterator(entries_, index)).second;
  }

  // Adds or replaces.
  void put(Key key, const Value& value) {
    entries_.put(SortedEntries::Key(key), [&](ByteWriter& out) {
      write_field(out, key);
      write_field(out, value);
    });
  }
  void erase(Key key) {
    const auto [index, found] = place_of(key);
    if (found) entries_.erase(index, 1);
  }
  // That key and all smaller ones.
  void erase_through(Key key) {
    const auto [index, found] = place_of(key);
    entries_.erase(0, found ? index + 1 : index);
  }

  // As a List of its entries, in order.
  void write(ByteWriter& out) const { entries_.write(out); }
  size_t size_in_bytes() const { return entries_.size_in_bytes(); }
  // Of no use unless `in` is ok afterwards.
  static Table read(ByteReader& in) {
    Table table;
    for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
      const char* const first = in.raw(0).data();
      const Key key = read_field<Entry>(in).first;
      if (!in.ok()) break;
      const std::string_view bytes(first, in.raw(0).data());
      table.entries_.put(SortedEntries::Key(key), [&](ByteWriter& out) { out.raw(bytes); });
    }
    return table;
  }

  bool operator==(const Table& other) const {
    bool same = size() == other.size();
    for (size_t i = 0; same && i < size(); ++i) same = entries_.at(i) == other.entries_.at(i);
    return same;
  }

 private:
  SortedEntries::Place place_of(Key key) const {
    return entries_.place_of(SortedEntries::Key(key));
  }

  SortedEntries entries_;
};

}  // namespace seedbed::services
