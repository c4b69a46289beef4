#include "sim/driver/files/shell_words.h"

#include <cctype>

#include "sim/core/strings.h"

namespace seedbed {

std::string shell_word(std::string_view word) {
  bool plain = !word.empty();
  for (const char c : word) {
    plain &= std::isalnum(static_cast<unsigned char>(c)) != 0 ||
             std::string_view("/._-+=:,@%").find(c) != std::string_view::npos;
  }
  return plain ? std::string(word) : in_single_quotes(word, R"('\'')");
}

std::string line_of_words(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    line.append(line.empty() ? "" : " ");
    line.append(shell_word(word) == word ? word : in_single_quotes(word, R"('"'"')"));
  }
  return line;
}

}  // namespace seedbed
