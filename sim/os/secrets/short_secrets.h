// Secrets that are not distinctive, such as "hunter" or "abc". They count only as whole words.
// secrets.h uses these functions, and other code uses that.
#pragma once

#include <cstddef>
#include <string_view>

namespace seedbed {

// The position of `word` in `text`, at `from` or later, where no letter, digit or underscore
// continues it. The letter of an escape such as \n does not. Returns npos if there is none.
size_t find_whole_word(std::string_view text, std::string_view word, size_t from = 0);
inline bool has_word(std::string_view text, std::string_view word) {
  return find_whole_word(text, word) != std::string_view::npos;
}

// True if `word` occurs in this executable. Seedbed's formats may then need it, as JSON needs
// "pass", so it cannot be masked in a whole file.
bool is_word_of_seedbed(std::string_view word);

}  // namespace seedbed
