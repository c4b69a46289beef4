// FlatMap: a sorted map in a vector. It suits small maps, and maps that grow at the end and shrink
// at the front, such as those keyed by epoch. Any insertion or erasure invalidates pointers.
//
//   FlatMap<Epoch, uint64_t> digests;
//   digests[8] = 0x5eed;
//   digests.erase_before(digests.lower_bound(7));
#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <utility>
#include <vector>

#include "sim/core/check.h"

namespace seedbed::calvin {

template <class Name, class Mapped>
class FlatMap {
 public:
  using Entry = std::pair<Name, Mapped>;

  FlatMap() = default;
  FlatMap(std::initializer_list<Entry> entries) {
    for (const Entry& entry : entries) (*this)[entry.first] = entry.second;
  }
  FlatMap(const FlatMap& other) : entries_(other.begin(), other.end()) {}
  FlatMap(FlatMap&& other) noexcept
      : entries_(std::move(other.entries_)), erased_(std::exchange(other.erased_, 0)) {}
  FlatMap& operator=(FlatMap other) noexcept {
    entries_.swap(other.entries_);
    std::swap(erased_, other.erased_);
    return *this;
  }
  ~FlatMap() = default;

  bool empty() const { return entries_.empty(); }
  size_t size() const { return entries_.size() - erased_; }
  Entry* begin() { return entries_.data() + erased_; }
  Entry* end() { return entries_.data() + entries_.size(); }
  const Entry* begin() const { return entries_.data() + erased_; }
  const Entry* end() const { return entries_.data() + entries_.size(); }
  const Entry& back() const { return entries_.back(); }

  const Entry* lower_bound(const Name& name) const {
    if (empty() || back().first < name) return end();
    if (!(begin()->first < name)) return begin();
    return std::partition_point(begin() + 1, end() - 1,
                                [&](const Entry& entry) { return entry.first < name; });
  }
  const Entry* find(const Name& name) const {
    const Entry* place = size() <= kLinearSearchLimit ? begin() : lower_bound(name);
    const Entry* const last = size() <= kLinearSearchLimit || place == end() ? end() : place + 1;
    for (; place != last; ++place) {
      if (place->first == name) return place;
    }
    return end();
  }
  Entry* find(const Name& name) { return const_cast<Entry*>(std::as_const(*this).find(name)); }
  bool contains(const Name& name) const { return find(name) != end(); }
  // CHECK-fails if `name` is absent.
  Mapped& at(const Name& name) {
    Entry* const place = find(name);
    SEEDBED_CHECK(place != end());
    return place->second;
  }

  // Inserts a default value if `name` is absent.
  Mapped& operator[](const Name& name) {
    if (entries_.capacity() == 0) entries_.reserve(kLinearSearchLimit);
    const auto place = entries_.begin() + (lower_bound(name) - entries_.data());
    if (place == entries_.end()) return entries_.emplace_back(name, Mapped()).second;
    return (place->first == name ? place : entries_.emplace(place, name, Mapped()))->second;
  }

  // Takes time linear in the number of entries before `place`.
  void erase(Entry* place) {
    std::move_backward(begin(), place, place + 1);
    erase_before(begin() + 1);
  }
  void erase_before(const Entry* place) {
    erased_ = static_cast<size_t>(place - entries_.data());
    if (erased_ == 0 || erased_ < size()) return;
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<ptrdiff_t>(erased_));
    erased_ = 0;
  }
  template <class Predicate>
  void erase_if(Predicate predicate) {
    const Entry* const kept = std::remove_if(begin(), end(), predicate);
    entries_.erase(entries_.begin() + (kept - entries_.data()), entries_.end());
    erase_before(begin());
  }
  void clear() {
    entries_.clear();
    erased_ = 0;
  }

  bool operator==(const FlatMap& other) const {
    return std::equal(begin(), end(), other.begin(), other.end());
  }

 private:
  static constexpr size_t kLinearSearchLimit = 8;

  std::vector<Entry> entries_;  // sorted by name
  size_t erased_ = 0;           // length of the erased prefix; 0 or less than size()
};

}  // namespace seedbed::calvin
