// Formats the encoded values of string stores as numbers, lists or text.
//
//   stored_text(encode_number(36))      // 36
//   stored_text(appended("", "c7.1"))   // [c7.1]
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

// Long values are truncated.
std::string stored_text(std::string_view value);

}  // namespace seedbed
