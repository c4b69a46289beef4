// Text as editors save it: UTF-8, or UTF-16 after a byte-order mark, with any line ends.
//
//   plain_text(read_file(path), path)   // UTF-8 with LF, and without a mark
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

// Leaves bytes that are not UTF-8 as they are, since the strings of a stored scenario may hold any.
std::string plain_text(std::string_view bytes);

// Throws ConfigError, which begins with `name` and the line, unless the text has such an encoding.
std::string plain_text(std::string_view bytes, std::string_view name);

}  // namespace seedbed
