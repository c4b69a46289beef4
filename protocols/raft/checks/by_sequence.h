// BySequence: a value for each operation of a session, by sequence number.
// Numbers arrive almost in order, and most lookups are for recent ones.
//
//   const auto [first, is_new] = executed.try_emplace(applied.sequence(), entry);
#pragma once

#include <boost/container/flat_map.hpp>
#include <cstdint>
#include <utility>

namespace seedbed::raft {

template <class Value>
class BySequence {
 public:
  // Null if there is none.
  const Value* find(uint64_t sequence) const {
    const auto place = values_.find(sequence);
    return place != values_.end() ? &place->second : nullptr;
  }
  // Returns the first value stored for `sequence`, and whether this call inserted it.
  std::pair<Value, bool> try_emplace(uint64_t sequence, const Value& value) {
    const size_t before = values_.size();
    const auto place = values_.try_emplace(values_.cend(), sequence, value);
    return {place->second, values_.size() > before};
  }

 private:
  boost::container::flat_map<uint64_t, Value> values_;
};

}  // namespace seedbed::raft
