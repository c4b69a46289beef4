// Quotes text for the command of a scenario. Private to Seedbed's own sources.
#pragma once

#include <string>
#include <string_view>

#include "sim/core/strings.h"

namespace seedbed {

// The text that words_of() in command.h reads as `word`. That function knows no backslash.
inline std::string as_one_word(const std::string& word) {
  if (!word.empty() && word.find_first_of(" \t\n'\"") == std::string::npos) return word;
  return in_single_quotes(word, R"('"'"')");
}

// `text` with doubled braces, so that a scenario finds no placeholder in it.
inline std::string without_placeholders(std::string_view text) {
  std::string doubled;
  for (const char c : text) doubled.append(c == '{' || c == '}' ? 2 : 1, c);
  return doubled;
}

}  // namespace seedbed
