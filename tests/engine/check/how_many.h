// The number of small histories that a test checks by brute force. SEEDBED_TRUTH overrides it.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace seedbed {

inline uint64_t how_many(uint64_t usually) {
  const char* wanted = std::getenv("SEEDBED_TRUTH");
  return wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : usually;
}

}  // namespace seedbed
