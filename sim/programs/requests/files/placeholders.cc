#include "sim/programs/requests/files/placeholders.h"

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

enum class TextKind : uint8_t { kUrl, kHeader, kBody, kIdsOfBody };

struct Placeholder {
  std::string_view name;
  size_t length = 0;
};

Placeholder placeholder_at(std::string_view text) {
  constexpr size_t kMaxPlaceholderBytes = 64;
  text = text.substr(0, kMaxPlaceholderBytes);
  const size_t begin = text.starts_with("${") ? 2 : 1;
  const std::string_view closing = text[0] == '<' ? ">" : text[begin - 1] == '{' ? "}" : "";
  const auto is_of_name = [&](char c) {
    if (!closing.empty()) return is_name_character(c) || (c == ' ' && closing == ">");
    return c == '_' || is_digit(c) || (is_letter(c) && (text[0] == ':' || c <= 'Z'));
  };
  const std::string_view rest = text.substr(begin);
  const std::string_view name(rest.begin(), std::ranges::find_if_not(rest, is_of_name));
  if (name.empty() || !is_letter(name[0]) || !rest.substr(name.size()).starts_with(closing))
    return {};
  return {.name = name, .length = begin + name.size() + closing.size()};
}

// `previous` and `next` are the characters around it, and a line's end at either end of the text.
bool is_meant_as_placeholder(TextKind kind, char sign, char previous, char next) {
  if (kind == TextKind::kBody || kind == TextKind::kIdsOfBody) {
    if (sign == ':' || (sign == '{' && previous != '"' && previous != '=')) return false;
    return previous == '"' ? next == '"' : contains(": =[", previous) && contains(",&]}\n", next);
  }
  if (sign == ':') return kind == TextKind::kUrl && previous == '/' && contains("/?.\n", next);
  if (sign == '{') return contains("/=: \n", previous) && contains("/?&;:.\n", next);
  return sign == '<' || (contains("/=: \n", previous) && !is_letter(next));
}

std::string with_variables(std::string_view text, TextKind kind) {
  std::string result;
  for (size_t at = 0; at < text.size();) {
    const Placeholder found =
        contains("<{$:", text[at]) ? placeholder_at(text.substr(at)) : Placeholder();
    const size_t end = at + found.length;
    const std::string name = ascii_lower(found.name);
    const bool is_wanted =
        kind != TextKind::kIdsOfBody || name.ends_with("id") || name.ends_with("token");
    if (found.length > 0 && is_wanted &&
        is_meant_as_placeholder(kind, text[at], at == 0 ? '\n' : text[at - 1],
                                end == text.size() ? '\n' : text[end])) {
      result += variable(found.name);
      at = end;
    } else {
      result += text[at++];
    }
  }
  return result;
}

// Such as "Bearer YOUR_TOKEN", "Bearer eyJhbGci..." and "Bearer paste it here".
bool describes_token(const Header& header) {
  const std::string_view token = without_blanks(after(header.value(), " "));
  const std::string upper = ascii_upper(token);
  if (ascii_lower(header.name()) != "authorization" || contains(token, "{{") ||
      !is_among(ascii_lower(before(header.value(), " ")), "bearer token jwt") ||
      contains(token, '='))
    return false;
  return contains(token, ' ') || contains(token, "...") || upper.starts_with("YOUR") ||
         is_among(token, "TOKEN ACCESS_TOKEN JWT JWT_TOKEN");
}

std::string body_with_variables(const Request& request, TextKind kind) {
  const std::string type = media_type(request.header());
  const bool is_graphql = contains(request.body(), "\"query\"") && contains(request.body(), '(');
  if ((type.empty() || contains(type, "json") || contains(type, "urlencoded")) && !is_graphql &&
      !request.body().starts_with('<'))
    return with_variables(request.body(), kind);
  return request.body();
}

}  // namespace

void turn_placeholders_into_variables(WrittenRequest& written) {
  Request& request = written.request;
  written.url = with_variables(written.url, TextKind::kUrl);
  for (Header& header : *request.mutable_header()) {
    header.set_value(with_variables(header.value(), TextKind::kHeader));
    if (describes_token(header))
      header.set_value(std::string(before(header.value(), " ")) + " {{token}}");
  }
  request.set_body(body_with_variables(request, TextKind::kIdsOfBody));
}

std::string body_without_placeholders(const Request& request) {
  return body_with_variables(request, TextKind::kBody);
}

}  // namespace seedbed::examples::files
