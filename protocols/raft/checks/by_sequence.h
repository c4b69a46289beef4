// BySequence: something for each operation of a session, by its number there. Numbers nearly come
// in order, and are asked for while they are among the last.
//
//   const auto [first, is_new] = executed.try_emplace(applied.sequence(), entry);
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace seedbed::raft {

template <class Value>
class BySequence {
 public:
  // Null if there is none.
  const Value* find(uint64_t sequence) const {
    const auto place = place_of(sequence);
    return place != values_.end() && place->first == sequence ? &place->second : nullptr;
  }
  // The value that was given first for that number, and whether it is this one.
  std::pair<Value, bool> try_emplace(uint64_t sequence, const Value& value) {
    const auto place = place_of(sequence);
    if (place != values_.end() && place->first == sequence) return {place->second, false};
    values_.emplace(place, sequence, value);
    return {value, true};
  }

 private:
  auto place_of(uint64_t sequence) const {
    constexpr ptrdiff_t kLast = 2;
    const bool recent = std::ssize(values_) > kLast && values_.end()[-kLast].first <= sequence;
    return std::partition_point(recent ? values_.end() - kLast : values_.begin(), values_.end(),
                                [sequence](const auto& one) { return one.first < sequence; });
  }

  std::vector<std::pair<uint64_t, Value>> values_;  // in order
};

}  // namespace seedbed::raft
