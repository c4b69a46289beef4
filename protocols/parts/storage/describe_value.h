// Stored bytes as short text, for descriptions of a server's state (sim/world/state_fields.h).
//
//   fields.add("key " + describe_value(key), describe_value(value));   // key "k1": "c7.3"
#pragma once

#include <string>
#include <string_view>

namespace seedbed::storage {

// `bytes` in quotes, with control characters escaped. A long value is cut, and followed by its size
// and hash, so that different values have different descriptions.
std::string describe_value(std::string_view bytes);

}  // namespace seedbed::storage
