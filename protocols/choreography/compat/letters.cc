#include "protocols/choreography/compat/letters.h"

#include "sim/core/bytes.h"

namespace seedbed::choreography {

bool Letters::take(uint8_t type, std::string_view payload) {
  const uint64_t before = last();
  const bool whole = packed_.take(type, payload);
  for (const auto& [number, letter] : packed_.all().from(before + 1))
    letters_[number] = letter.copy();
  if (type == kDelivered) letters_.erase(ByteReader(payload).u64());
  if (type == kDied || type == kRevived) {
    for (const auto& [number, letter] : packed_.all()) letters_[number].state = letter.state;
  }
  return whole;
}

bool Letters::restore(std::string_view bytes) {
  if (!packed_.restore(bytes)) return false;
  letters_.clear();
  for (const auto& [number, letter] : packed_.all()) letters_[number] = letter.copy();
  return true;
}

}  // namespace seedbed::choreography
