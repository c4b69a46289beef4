// The canonical text of values: two texts are equal exactly if the values are. Reads return this
// form, and checks compare it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace seedbed::crdt {

std::string quoted(std::string_view text);    // "a\"b"
std::string unquoted(std::string_view text);  // the inverse, if `text` is quoted
std::string text_of_set(const std::vector<std::string>& elements);      // {"a", "b"}
std::string text_of_register(const std::optional<std::string>& value);  // "a", or nothing
std::string text_of_flag(bool is_on);                                   // on, off
std::string text_of_counter(int64_t value);                             // 3
// Formats pairs of field name and formatted value: {apple: 3, pear: 1}
std::string text_of_map(const std::vector<std::pair<std::string, std::string>>& fields);

// True if `value` is the initial value of some type.
bool is_untouched(std::string_view value);

}  // namespace seedbed::crdt
