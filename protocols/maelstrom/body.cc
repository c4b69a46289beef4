#include "protocols/maelstrom/body.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace seedbed::maelstrom {
namespace {

bool is_too_deep(std::string_view text) {
  int depth = 0;
  bool in_string = false;
  for (size_t at = 0; at < text.size() && depth <= kDeepestJson; ++at) {
    const char c = text[at];
    if (c == '\\') ++at;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
  }
  return depth > kDeepestJson;
}

}  // namespace

Json error(ErrorCode code, std::string_view text) {
  return {{"type", "error"}, {"code", code}, {"text", text}};
}

bool is_error(const Json& body) { return type_of(body) == "error"; }

bool is_error(const Json& body, ErrorCode code) {
  return is_error(body) && field(body, "code") == static_cast<int>(code);
}

bool is_refusal(const Json& body) {
  using enum ErrorCode;
  constexpr std::array kDefinite{kNodeNotFound, kNotSupported, kUnavailable, kMalformed,
                                 kAbort,        kNoSuchKey,    kKeyExists,   kPreconditionFailed,
                                 kConflict};
  return is_error(body) && std::any_of(kDefinite.begin(), kDefinite.end(),
                                       [&](ErrorCode code) { return is_error(body, code); });
}

const Json& field(const Json& object, const std::string& name) {
  static const Json kAbsent;
  const auto found = object.find(name);
  return found == object.end() ? kAbsent : *found;
}

std::string type_of(const Json& body) {
  const Json& type = field(body, "type");
  return type.is_string() ? type.get<std::string>() : "";
}

Json reply_to(const Json& request, Json body) {
  if (!body.contains("type")) body["type"] = type_of(request) + "_ok";
  body["in_reply_to"] = field(request, "msg_id");
  return body;
}

uint64_t first_message_id(Incarnation incarnation) {
  return (uint64_t{number(incarnation)} - 1) * 100'000'000 + 1;
}

Json parse_object(std::string_view text) {
  if (is_too_deep(text)) return nullptr;
  Json value = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!value.is_object()) return nullptr;
  return value;
}

std::string to_line(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string excerpt(const Json& value) {
  constexpr size_t kLongest = 100;
  const std::string text = value.dump(-1, ' ', true, Json::error_handler_t::replace);
  return text.size() <= kLongest ? text : text.substr(0, kLongest) + "..";
}

std::string fields_text(const Json& body) {
  std::string text;
  for (const auto& [name, value] : body.items()) {
    if (name == "type" || name == "msg_id" || name == "in_reply_to") continue;
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, to_line(value));
  }
  return text;
}

}  // namespace seedbed::maelstrom
