// KeySet: a sorted set of keys in a vector. Read and write sets are copied
// often, and a copy takes one allocation where std::set takes one per key.
//
//   KeySet keys = {"b", "a"};
//   keys.insert("a");                               // no effect
//   for (const std::string& key : keys) ...         // a, b
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace seedbed::calvin {

class KeySet {
 public:
  KeySet() = default;
  KeySet(std::initializer_list<std::string> keys) { insert(keys.begin(), keys.end()); }

  // Takes constant time if keys are inserted in ascending order.
  void insert(std::string_view key) {
    if (keys_.empty()) keys_.reserve(kTypicalSize);
    if (keys_.empty() || keys_.back() < key) {
      keys_.emplace_back(key);
      return;
    }
    const auto place = std::lower_bound(keys_.begin(), keys_.end(), key);
    if (*place != key) keys_.emplace(place, key);
  }
  template <class Iterator>
  void insert(Iterator begin, Iterator end) {
    for (; begin != end; ++begin) insert(*begin);
  }
  // Keeps the capacity.
  void clear() { keys_.clear(); }

  bool contains(const std::string& key) const {
    // Most keys differ in their length or their last character.
    if (keys_.size() <= kTypicalSize && !key.empty()) {
      return std::any_of(keys_.begin(), keys_.end(), [&](const std::string& one) {
        return one.size() == key.size() && one.back() == key.back() && one == key;
      });
    }
    return std::binary_search(keys_.begin(), keys_.end(), key);
  }
  bool empty() const { return keys_.empty(); }
  size_t size() const { return keys_.size(); }
  auto begin() const { return keys_.begin(); }
  auto end() const { return keys_.end(); }

  bool operator==(const KeySet&) const = default;

 private:
  static constexpr size_t kTypicalSize = 8;

  std::vector<std::string> keys_;
};

}  // namespace seedbed::calvin
