#include "sim/programs/requests/files/fields.h"

#include <algorithm>
#include <string>

#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

void add_pairs(std::string_view text, std::string_view separator, NamedValues& fields) {
  for (; !text.empty(); text = after(text, separator)) {
    const std::string_view pair = without_blanks(before(text, separator));
    if (contains(pair, '='))
      fields.push_back({before(pair, "="), without_blanks(after(pair, "="), "\"")});
  }
}

// This is no parser, because a body with a {{variable}} need not be valid. The items of a list have
// the latest name before them.
NamedValues fields_of_json(std::string_view text) {
  constexpr std::string_view kPunctuation = " \t\r\n{}[],:";
  NamedValues fields;
  std::string_view name;
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(kPunctuation), text.size()));
    if (text.empty()) return fields;
    const bool is_string = text[0] == '"';
    const size_t length = is_string ? json_string_length(text) : before(text, kPunctuation).size();
    const std::string_view word =
        is_string ? text.substr(1, std::max<size_t>(length, 2) - 2) : text.substr(0, length);
    text.remove_prefix(length);
    const size_t next = text.find_first_not_of(" \t\r\n");
    if (next != std::string_view::npos && text[next] == ':') {
      name = word;
    } else if (is_string || !is_letter(word[0]) || is_among(word, "true false null")) {
      fields.push_back({name, word});
    }
  }
}

std::string_view attribute_of_tag(std::string_view tag, std::string_view name_and_sign) {
  const size_t at = tag.find(name_and_sign);
  if (at == std::string_view::npos) return {};
  const std::string_view value = tag.substr(at + name_and_sign.size());
  const bool is_quoted = value.starts_with('"') || value.starts_with('\'');
  return is_quoted ? before(value.substr(1), value.substr(0, 1)) : before(value, " ;\r\n");
}

NamedValues fields_of_markup(std::string_view text, bool is_html) {
  NamedValues fields;
  for (text = after(text, "<"); !text.empty(); text = after(text, "<")) {
    const std::string_view element = before(text, "<");
    const std::string_view tag = before(element, ">");
    const std::string_view name = before(tag, " \t\r\n");
    const std::string_view content = without_blanks(after(element, ">"));
    if (is_html && (name == "input" || name == "meta")) {
      fields.push_back({attribute_of_tag(tag, "name="),
                        attribute_of_tag(tag, name == "input" ? "value=" : "content=")});
    } else if (!is_html && !content.empty()) {
      fields.push_back({after_last(name, ":"), content});
    }
  }
  return fields;
}

NamedValues fields_of_multipart(std::string_view text) {
  NamedValues fields;
  for (size_t end = 0; (end = text.find("\r\n\r\n")) != std::string_view::npos;) {
    const std::string_view head = text.substr(0, end);
    text.remove_prefix(end + 4);
    const std::string_view content = text.substr(0, text.find("\r\n--"));
    text.remove_prefix(content.size());
    fields.push_back({attribute_of_tag(head, " name="),
                      contains(head, "filename=") ? std::string_view() : content});
  }
  return fields;
}

// "user[accessToken]" becomes "user_access_token".
std::string in_snake_case(std::string_view name) {
  std::string snake;
  for (const char c : percent_decoded(name)) {
    const bool begins_word = c >= 'A' && c <= 'Z' && !snake.empty() && snake.back() >= 'a';
    if (begins_word) snake += '_';
    snake += is_letter_or_digit(c) ? c : '_';
  }
  return ascii_lower(without_blanks(snake, "_"));
}

}  // namespace

NamedValues fields_of_target(std::string_view target) {
  NamedValues fields;
  add_pairs(after(target, "?#"), "&#", fields);
  return fields;
}

NamedValues fields_of_body(std::string_view body, const Headers& headers) {
  const std::string type = media_type(headers);
  const std::string_view text = without_blanks(body);
  if (type.starts_with("multipart/")) return fields_of_multipart(body);
  if (text.starts_with('{') || text.starts_with('[')) return fields_of_json(text);
  if (text.starts_with('<')) return fields_of_markup(text, contains(type, "html"));
  NamedValues fields;
  if (type.empty() || contains(type, "urlencoded") || type == "text/plain")
    add_pairs(text, "&", fields);
  return fields;
}

NamedValues cookies_in(const Headers& headers) {
  NamedValues cookies;
  for (const Header& header : headers) {
    const std::string name = ascii_lower(header.name());
    if (name == "cookie") add_pairs(header.value(), ";", cookies);
    if (name == "set-cookie") add_pairs(before(header.value(), ";"), ";", cookies);
  }
  return cookies;
}

NamedValues credentials_in(const Headers& headers) {
  NamedValues credentials;
  for (const Header& header : headers) {
    const std::string name = ascii_lower(header.name());
    const std::string_view value = header.value();
    if (name.ends_with("cookie") || !is_name_of_credential(name)) continue;
    const bool has_scheme =
        contains(value, ' ') && std::ranges::all_of(before(value, " "), [](char c) {
          return is_letter_or_digit(c) || c == '-';
        });
    credentials.push_back({header.name(), has_scheme ? without_blanks(after(value, " ")) : value});
  }
  return credentials;
}

// The rules for variables decide, with some changes. In an API, a plain "key" or an idempotency key
// names data, and several other words name credentials.
bool is_name_of_credential(std::string_view name) {
  constexpr size_t kMaxNameBytes = 80;
  if (name.size() > kMaxNameBytes) return false;
  const std::string snake = in_snake_case(name);
  const std::string_view last = after_last(snake, "_");
  if (last == "key" || last == "keys") {
    return std::ranges::any_of(split(snake, '_'), [](const std::string& word) {
      return is_among(word,
                      "api access secret private auth app application client license "
                      "licence subscription master admin session functions");
    });
  }
  if (snake.ends_with("page_token") || snake.starts_with("access_control_")) return false;
  return is_among(last,
                  "authorization jwt bearer csrf xsrf otp sessionid sid password1 password2") ||
         is_among(snake, "access refresh pwd session session_id") ||
         !secret_parts(snake, "any text").empty();
}

}  // namespace seedbed::examples::files
