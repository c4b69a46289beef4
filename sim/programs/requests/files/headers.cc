#include "sim/programs/requests/files/headers.h"

#include <algorithm>

#include "sim/core/codes.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {

bool is_token(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return is_letter_or_digit(c) || contains("!#$%&'*+-.^_`|~", c);
  });
}

std::string_view header_value(const Headers& headers, std::string_view lower_name) {
  for (const Header& header : headers) {
    if (ascii_lower(header.name()) == lower_name) return header.value();
  }
  return {};
}

void add_header(Headers& headers, std::string_view name, std::string_view value) {
  Header& header = *headers.Add();
  header.set_name(std::string(name));
  header.set_value(std::string(value));
}

void remove_headers(Headers& headers, std::string_view lower_names) {
  const auto is_named = [&](const Header& header) {
    return is_among(ascii_lower(header.name()), lower_names);
  };
  headers.erase(std::remove_if(headers.begin(), headers.end(), is_named), headers.end());
}

std::string media_type(const Headers& headers) {
  return ascii_lower(without_blanks(before(header_value(headers, "content-type"), ";")));
}

std::string basic_credentials(std::string_view user_and_password) {
  const bool has_variable = contains(user_and_password, "{{");
  return "Basic " + (has_variable ? std::string(user_and_password) : to_base64(user_and_password));
}

}  // namespace seedbed::examples::files
