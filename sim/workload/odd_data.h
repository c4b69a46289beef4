// OddData: legal keys and values that code often mishandles. Private to Seedbed's own workloads.
//
//   const OddData odd(choices, "c4", 30);
//   odd.key(3);               // "k3", or in 30 % of the runs "", "k", "ключ東京", ...
//   odd.value("c4.7", 7);     // "c4.7", or in 30 % of the calls "", "the same", ...
//
// All clients of a run agree on keys and names. With 0 percent nothing is drawn, and everything is
// plain.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/choice.h"

namespace seedbed::workloads {

class OddData {
 public:
  OddData(Choices& choices, std::string_view client, uint64_t percent);

  bool is_on() const { return percent_ > 0; }

  // The key of that index, from 1; different for each index. An odd key is empty, long, not ASCII,
  // has a space, a slash or a zero byte, differs from another in case only, or is a prefix of one.
  std::string key(uint64_t index) const;
  // The same for names that are parts of keys or texts. A name begins with `prefix` and has no
  // separator in it.
  std::string name(std::string_view prefix, uint64_t index) const;
  // The names of the indexes 1 to `count`.
  std::vector<std::string> names(std::string_view prefix, uint64_t count) const;

  // `plain`, perhaps made long or not ASCII. It stays unique, and gains no separator.
  std::string unique(std::string plain, uint64_t ordinal) const;
  // Like unique(), or else empty, or equal to what others write.
  std::string value(std::string plain, uint64_t ordinal) const;
  // True if value() is empty for that ordinal.
  bool is_empty(uint64_t ordinal) const;
  // `plain`, perhaps raised beyond 32 bits.
  int64_t amount(int64_t plain, uint64_t ordinal) const;

  // True if the operation inserts what the operation before it deleted, should that be a delete.
  bool reinserts(uint64_t number) const;

 private:
  // Random bits if the item is odd, and nothing if it is plain.
  std::optional<uint64_t> oddity(const Site& site, Scope scope, uint64_t ordinal) const;
  // The offset into a table of odd forms, the same for the whole run.
  uint64_t rotation() const;

  Choices& choices_;
  uint64_t percent_;
  Scope client_;
  Scope run_;
};

}  // namespace seedbed::workloads
