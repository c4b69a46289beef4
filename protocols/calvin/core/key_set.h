// KeySet: keys in their order, each once. Footprints are copied with every request, and often: this
// takes one piece of memory, and a std::set one for each key.
//
//   KeySet keys = {"b", "a"};
//   keys.insert("a");                               // is there already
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

  // Cheap if keys come in their order.
  void insert(std::string_view key) {
    if (keys_.empty()) keys_.reserve(kUsual);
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
  // Keeps its memory.
  void clear() { keys_.clear(); }

  bool contains(const std::string& key) const {
    // Most keys are told apart by their length or their last character.
    if (keys_.size() <= kUsual && !key.empty()) {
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
  static constexpr size_t kUsual = 8;

  std::vector<std::string> keys_;
};

}  // namespace seedbed::calvin
