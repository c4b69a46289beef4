// Quotes the words of commands.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// The word, quoted for a shell if it needs to be.
std::string shell_word(std::string_view word);

// The inverse of words_of() in sim/os/process/command.h.
std::string line_of_words(const std::vector<std::string>& words);

}  // namespace seedbed
