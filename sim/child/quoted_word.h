// The inverse of words_of() in command.h, for one word.
#pragma once

#include <string>

namespace seedbed {

// The text that words_of() reads as `word`.
inline std::string as_one_word(const std::string& word) {
  if (!word.empty() && word.find_first_of(" \t\n'\"") == std::string::npos) return word;
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string(R"('"'"')") : std::string(1, c);
  return quoted + "'";
}

}  // namespace seedbed
