// FlatMap: a std::map in one piece of memory, for few entries, or for those that come at the end
// and go at the beginning, as epochs and transactions do. Every change moves entries.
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
      : entries_(std::move(other.entries_)), gone_(std::exchange(other.gone_, 0)) {}
  FlatMap& operator=(FlatMap other) noexcept {
    entries_.swap(other.entries_);
    std::swap(gone_, other.gone_);
    return *this;
  }
  ~FlatMap() = default;

  bool empty() const { return entries_.empty(); }
  size_t size() const { return entries_.size() - gone_; }
  Entry* begin() { return entries_.data() + gone_; }
  Entry* end() { return entries_.data() + entries_.size(); }
  const Entry* begin() const { return entries_.data() + gone_; }
  const Entry* end() const { return entries_.data() + entries_.size(); }
  const Entry& back() const { return entries_.back(); }

  const Entry* lower_bound(const Name& name) const {
    if (empty() || back().first < name) return end();
    if (!(begin()->first < name)) return begin();
    return std::partition_point(begin() + 1, end() - 1,
                                [&](const Entry& entry) { return entry.first < name; });
  }
  const Entry* find(const Name& name) const {
    const Entry* place = size() <= kFew ? begin() : lower_bound(name);
    const Entry* const last = size() <= kFew || place == end() ? end() : place + 1;
    for (; place != last; ++place) {
      if (place->first == name) return place;
    }
    return end();
  }
  Entry* find(const Name& name) { return const_cast<Entry*>(std::as_const(*this).find(name)); }
  bool contains(const Name& name) const { return find(name) != end(); }
  // CHECK-fails if there is none.
  Mapped& at(const Name& name) {
    Entry* const place = find(name);
    SEEDBED_CHECK(place != end());
    return place->second;
  }

  // Adds a default one if there is none.
  Mapped& operator[](const Name& name) {
    if (entries_.capacity() == 0) entries_.reserve(kFew);
    const auto place = entries_.begin() + (lower_bound(name) - entries_.data());
    if (place == entries_.end()) return entries_.emplace_back(name, Mapped()).second;
    return (place->first == name ? place : entries_.emplace(place, name, Mapped()))->second;
  }

  // Moves the entries before it.
  void erase(Entry* place) {
    std::move_backward(begin(), place, place + 1);
    erase_before(begin() + 1);
  }
  void erase_before(const Entry* place) {
    gone_ = static_cast<size_t>(place - entries_.data());
    if (gone_ == 0 || gone_ < size()) return;
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<ptrdiff_t>(gone_));
    gone_ = 0;
  }
  template <class Goes>
  void erase_if(Goes goes) {
    const Entry* const kept = std::remove_if(begin(), end(), goes);
    entries_.erase(entries_.begin() + (kept - entries_.data()), entries_.end());
    erase_before(begin());
  }
  void clear() {
    entries_.clear();
    gone_ = 0;
  }

  bool operator==(const FlatMap& other) const {
    return std::equal(begin(), end(), other.begin(), other.end());
  }

 private:
  static constexpr size_t kFew = 8;

  std::vector<Entry> entries_;  // in their order
  size_t gone_ = 0;             // of the first, so many are erased: none, or fewer than are left
};

}  // namespace seedbed::calvin
