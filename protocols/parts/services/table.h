// Table: a sorted map that stores its entries in their checkpoint encoding. An entry needs no
// allocation of its own, a search touches one small array, and a checkpoint is a copy of the bytes.
//
//   Table<std::string_view, int64_t> rows;
//   rows.put("apples/shelf", 7);
//   rows.find("apples/shelf").value_or(0)
//   for (const auto& [name, value] : rows) ...
//
// A key is a string_view or a uint64_t; a value is a field (fields.h). The table copies its
// arguments. It returns views, which like iterators are valid until the table changes, so a view
// must not be passed to put() of the same table.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/services/fields.h"
#include "sim/core/bytes.h"
#include "sim/core/check.h"
#include "sim/core/hash.h"

namespace seedbed::services {

// The untyped storage of a Table; use it only through Table. An entry's bytes begin with its key.
class SortedEntries {
 public:
  // The index at which a key is, or would be inserted.
  struct Place {
    size_t index = 0;
    bool found = false;
  };
  // A fixed-size prefix that sorts like its key: a number, or a string's first bytes and length.
  struct Head {
    uint64_t high = 0;
    uint64_t low = 0;
    auto operator<=>(const Head&) const = default;
  };
  struct Key {
    explicit Key(uint64_t number) : head{.high = number} {}
    // The head ends with the length: of two keys with equal padded bytes, the shorter sorts first.
    [[gnu::always_inline]] explicit Key(std::string_view key) {
      if (key.size() > kHeadBytes) {
        head.high = word_of(key.data(), 8);
        head.low = (word_of(key.data() + 8, 8) & ~uint64_t{0xff}) | (kHeadBytes + 1);
        text = key;
      } else if (key.size() > 8) {
        head.high = word_of(key.data(), 8);
        head.low = word_of(key.data() + 8, key.size() - 8) | key.size();
      } else {
        head.high = word_of(key.data(), key.size());
        head.low = key.size();
      }
    }
    bool operator<(const Key& other) const {
      if (head.high != other.head.high) return head.high < other.head.high;
      return head.low != other.head.low ? head.low < other.head.low : text < other.text;
    }
    Head head;
    std::string_view text;  // the whole key, if it is longer than the head; else empty
  };

  size_t size() const { return slots_.size(); }
  Place place_of(const Key& key) const;
  std::string_view at(size_t index) const { return bytes_of(slots_[index]); }

  // Inserts or replaces an entry. `write(ByteWriter&)` must append the entry's bytes.
  template <class Write>
  void put(const Key& key, Write write) {
    const size_t offset = pool_.size();
    write(pool_);
    enter(key, offset);
  }
  void erase(size_t first, size_t count);

  // Decodes what write() produced into this empty object, with one copy of the bytes. An entry is
  // the field `Entry`, a pair. Entries that are not sorted and unique make `source` fail.
  template <class Entry>
  void read(ByteReader& source) {
    const uint64_t count = source.u64();
    const std::string_view rest = ByteReader(source).rest();
    slots_.reserve(std::min<uint64_t>(count, rest.size() / sizeof(uint32_t)));
    ByteReader in(rest);
    Key previous(uint64_t{0});
    size_t offset = 0;
    uint64_t entries = 0;
    for (; entries < count; ++entries) {
      const Key key(read_field<Entry>(in).first);
      if (!in.ok() || (entries > 0 && !(previous < key))) break;
      const auto end = static_cast<size_t>(in.raw(0).data() - rest.data());
      slots_.push_back({.head = key.head,
                        .offset = static_cast<uint32_t>(offset),
                        .size = static_cast<uint32_t>(end - offset)});
      offset = end;
      previous = key;
    }
    SEEDBED_CHECK(offset <= UINT32_MAX);
    pool_.raw(source.raw(offset));
    if (entries < count) (void)source.raw(SIZE_MAX);  // fails
  }

  bool operator==(const SortedEntries& other) const;

  // The number of bytes that write() produces.
  size_t size_in_bytes() const { return sizeof(uint64_t) + pool_.size() - dead_; }
  void write(ByteWriter& out) const;

 private:
  static constexpr size_t kHeadBytes = 15;

  // Returns up to eight bytes, padded with zeros, as a number with the same sort order.
  [[gnu::always_inline]] static uint64_t word_of(const char* bytes, size_t count) {
    return __builtin_bswap64(little_endian_word(bytes, count));
  }

  struct Slot {
    Head head;
    uint32_t offset = 0;
    uint32_t size = 0;
  };

  std::string_view bytes_of(const Slot& slot) const {
    return {pool_.bytes().data() + slot.offset, slot.size};
  }
  // Searches by the whole key. `first` is the first slot that has the head of `key`.
  [[gnu::noinline]] Place place_of_long_key(const Key& key, size_t first) const;
  void enter(const Key& key, size_t offset);
  void compact_if_due();

  std::vector<Slot> slots_;  // sorted by key
  ByteWriter pool_;          // the entries, in order of insertion
  size_t dead_ = 0;          // bytes in pool_ of replaced and erased entries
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
    // Decodes only the entry's key.
    Key key() const {
      ByteReader in(entries_->at(index_));
      return read_field<Key>(in);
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
  // The entries whose keys are `key` or greater.
  Range from(Key key) const { return {lower_bound(key), end()}; }
  // The entries whose keys start with `prefix`.
  Range starting_with(std::string_view prefix) const {
    const Iterator first = lower_bound(prefix);
    Iterator last = first;
    while (last != end() && last.key().starts_with(prefix)) ++last;
    return {first, last};
  }
  bool contains(Key key) const { return place_of(key).found; }
  std::optional<Value> find(Key key) const {
    const auto [index, found] = place_of(key);
    if (!found) return std::nullopt;
    return (*Iterator(entries_, index)).second;
  }

  // Inserts or replaces the entry for `key`.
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
  // Erases `key` and all smaller keys.
  void erase_through(Key key) {
    const auto [index, found] = place_of(key);
    entries_.erase(0, found ? index + 1 : index);
  }

  // Encodes the table as a List of its entries, in key order.
  void write(ByteWriter& out) const { entries_.write(out); }
  size_t size_in_bytes() const { return entries_.size_in_bytes(); }
  // Decodes a table. The result is valid only if `in.ok()` afterwards.
  static Table read(ByteReader& in) {
    Table table;
    table.entries_.template read<Entry>(in);
    return table;
  }

  bool operator==(const Table& other) const { return entries_ == other.entries_; }

 private:
  SortedEntries::Place place_of(Key key) const {
    return entries_.place_of(SortedEntries::Key(key));
  }

  SortedEntries entries_;
};

}  // namespace seedbed::services
