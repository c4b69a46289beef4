// Turns the bytes that programs send into short lines of printable UTF-8.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace seedbed::programs::traffic {

// The length at which a statement, a body or a list is cut.
inline constexpr size_t kMaxTextBytes = 300;

// For bytes of an unknown protocol: their beginning if they are text, else their number and the
// words among them.
std::string readable(std::string_view bytes);

// For a field of `size` bytes, of which `bytes` are the first. Text gets escapes, and loses its
// middle if it is long. Other bytes become "<57 bytes: the words among them>".
std::string field_text(std::string_view bytes, uint64_t size = 0);

// field_text() of an SQL statement, with a blank for each line break and its indentation.
std::string statement_text(std::string_view sql);

// An SQL value: a number as it is, other text in single quotes, and other bytes as hexadecimal.
std::string sql_value_text(std::string_view bytes);

// "\x00ff", cut after 16 bytes.
std::string hex_text(std::string_view bytes);

// Appends `item`, after `separator` unless `list` is empty. Once the list has `limit` bytes, it
// gets ".." instead of further items.
void append_item(std::string& list, std::string_view separator, std::string_view item,
                 size_t limit = kMaxTextBytes);

}  // namespace seedbed::programs::traffic
