#include "sim/programs/requests/files/texts.h"

#include <algorithm>

#include "sim/os/secrets/secret_rules.h"

namespace seedbed::examples::files {
namespace {

std::string percent_encoded_except(std::string_view text, std::string_view kept) {
  std::string encoded;
  while (!text.empty()) {
    const size_t length = std::max<size_t>(variable_length(text), 1);
    encoded +=
        length > 1 ? std::string(text.substr(0, length)) : percent_encoded(text.substr(0, 1), kept);
    text.remove_prefix(length);
  }
  return encoded;
}

}  // namespace

bool is_number(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, is_digit);
}

bool is_among(std::string_view word, std::string_view words) {
  for (; !words.empty(); words = after(words, " ")) {
    if (before(words, " ") == word) return true;
  }
  return false;
}

std::string_view before(std::string_view text, std::string_view separators) {
  return text.substr(0, text.find_first_of(separators));
}

std::string_view after(std::string_view text, std::string_view separators) {
  return text.substr(std::min(before(text, separators).size() + 1, text.size()));
}

std::string_view after_last(std::string_view text, std::string_view separators) {
  return text.substr(text.find_last_of(separators) + 1);
}

std::string variable(std::string_view name) {
  std::string text = "{{";
  for (const char c : name) text += is_name_character(c) ? c : '_';
  return text + (name.empty() ? "_}}" : "}}");
}

size_t variable_length(std::string_view text) {
  if (!text.starts_with("{{")) return 0;
  size_t end = 2;
  while (end < text.size() && is_name_character(text[end])) ++end;
  return end > 2 && text.substr(end).starts_with("}}") ? end + 2 : 0;
}

std::string encoded_target(std::string_view target) {
  return percent_encoded_except(target, "-._~!$&'()*+,;=:@/?%[]");
}

std::string encoded_component(std::string_view text) {
  return percent_encoded_except(text, "-._~");
}

}  // namespace seedbed::examples::files
