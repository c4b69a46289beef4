// CharacterSet: a set of character ids, stored as ranges of consecutive offsets within a run.
//
//   CharacterSet erased;
//   erased.add({run, 3}, 4);       // the characters 3 to 6 of the run
//   erased.take({run, 0}, 5);      // {3, 2}: removes the characters 3 and 4
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "protocols/parts/clocks/dot.h"

namespace seedbed::text {

// The id of a character, equal on all replicas: the dot of the update that began its run, and its
// offset in the run.
struct Character {
  clocks::Dot run;
  uint32_t offset = 0;

  auto operator<=>(const Character&) const = default;
};

class CharacterSet {
 public:
  // Maps the first character of each range to the length of the range.
  using Ranges = std::map<Character, uint32_t>;

  // Adds `count` characters from `first` on. Returns false if the set already had all of them.
  bool add(const Character& first, uint32_t count);
  // Removes and returns the first range of the set that lies within the `count` characters from
  // `first` on; nullopt if the set has none of them.
  std::optional<std::pair<Character, uint32_t>> take(const Character& first, uint32_t count);

  size_t size() const;  // in characters
  // Equal sets have equal ranges.
  const Ranges& ranges() const { return ranges_; }

 private:
  Ranges ranges_;
};

}  // namespace seedbed::text
