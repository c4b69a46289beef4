// FlatMap: a sorted map in a vector, whose positions are pointers. It suits small maps, and maps
// that grow at the end, such as those keyed by epoch. Any insertion or erasure invalidates
// pointers.
//
//   FlatMap<Epoch, uint64_t> digests;
//   digests[8] = 0x5eed;
//   digests.erase_before(digests.lower_bound(7));
#pragma once

#include <algorithm>
#include <boost/container/flat_map.hpp>
#include <initializer_list>
#include <utility>

#include "sim/core/check.h"

namespace seedbed::calvin {

template <class Name, class Mapped>
class FlatMap {
 public:
  using Entry = std::pair<Name, Mapped>;

  FlatMap() = default;
  FlatMap(std::initializer_list<Entry> entries) : map_(entries) {}

  bool empty() const { return map_.empty(); }
  size_t size() const { return map_.size(); }
  Entry* begin() { return map_.begin().get_ptr(); }
  Entry* end() { return map_.end().get_ptr(); }
  const Entry* begin() const { return map_.begin().get_ptr(); }
  const Entry* end() const { return map_.end().get_ptr(); }
  const Entry& back() const { return *map_.rbegin(); }

  const Entry* lower_bound(const Name& name) const { return map_.lower_bound(name).get_ptr(); }
  const Entry* find(const Name& name) const { return map_.find(name).get_ptr(); }
  Entry* find(const Name& name) { return map_.find(name).get_ptr(); }
  bool contains(const Name& name) const { return map_.contains(name); }
  // CHECK-fails if `name` is absent.
  Mapped& at(const Name& name) {
    Entry* const place = find(name);
    SEEDBED_CHECK(place != end());
    return place->second;
  }
  // Inserts a default value if `name` is absent.
  Mapped& operator[](const Name& name) { return map_.try_emplace(map_.cend(), name)->second; }

  void erase(Entry* place) { map_.erase(iterator_at(place)); }
  void erase_before(const Entry* place) { map_.erase(map_.cbegin(), iterator_at(place)); }
  template <class Predicate>
  void erase_if(Predicate predicate) {
    map_.erase(std::remove_if(map_.begin(), map_.end(), predicate), map_.end());
  }
  void clear() { map_.clear(); }

  bool operator==(const FlatMap&) const = default;

 private:
  auto iterator_at(const Entry* place) const { return map_.cbegin() + (place - begin()); }

  boost::container::flat_map<Name, Mapped> map_;
};

}  // namespace seedbed::calvin
