// Letters: PackedLetters with a std::map copy of its table.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/choreography/core/packed_letters.h"
#include "protocols/parts/services/compat/store.h"

namespace seedbed::choreography {

class Letters {
 public:
  // Applies one log record. Returns false if it is malformed.
  bool take(uint8_t type, std::string_view payload);

  const std::map<uint64_t, Letter>& all() const { return letters_; }
  // True if there is a letter with the event `key` for the subscriber `to`.
  bool has(const std::string& to, const std::string& key) const { return packed_.has(to, key); }
  uint64_t last() const { return packed_.last(); }

  std::string bytes() const { return packed_.bytes(); }
  bool restore(std::string_view bytes);

 private:
  PackedLetters packed_;
  std::map<uint64_t, Letter> letters_;  // a copy of the table in packed_
};

}  // namespace seedbed::choreography
