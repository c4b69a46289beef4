#include "sim/programs/records/printed_text.h"

#include <algorithm>
#include <cctype>

#include "sim/programs/records/values.h"

namespace seedbed::programs {

void OutputTail::append(std::string_view bytes) {
  text_ += bytes;
  if (text_.size() > 2 * kBytes) text_.erase(0, text_.size() - kBytes);
}

std::string_view OutputTail::last(size_t bytes) const {
  return std::string_view(text_).substr(text_.size() - std::min(bytes, text_.size()));
}

std::string without_identifiers(std::string_view text) {
  constexpr size_t kMaxTextBytes = 200;
  constexpr size_t kMaxKeptWord = 3;
  const std::string line = one_line(text, kMaxTextBytes);
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  std::string result;
  for (auto at = line.begin(); at != line.end();) {
    const auto end = std::max(std::find_if_not(at, line.end(), is_in_word), at + 1);
    const std::string word(at, end);
    const bool has_digit = word.find_first_of("0123456789") != std::string::npos;
    result += has_digit && word.size() > kMaxKeptWord ? "#" : word;
    at = end;
  }
  return result;
}

}  // namespace seedbed::programs
