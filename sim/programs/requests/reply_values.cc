#include "sim/programs/requests/reply_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>

#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

constexpr size_t kMaxReplyValues = 4000;
constexpr size_t kMaxSelectionBytes = 200;  // this also bounds the depth of the recursion
constexpr size_t kMaxBareValueBytes = 2000;

bool is_plain_member(const std::string& name) {
  return !name.empty() && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-';
  });
}

void add_json_values(const nlohmann::json& value, const ReplyValue& place,
                     std::vector<ReplyValue>& values) {
  if (values.size() >= kMaxReplyValues || place.selection.size() > kMaxSelectionBytes) return;
  if (value.is_object()) {
    for (const auto& [name, member] : value.items()) {
      const std::string step = is_plain_member(name) ? "." + name : "['" + name + "']";
      add_json_values(member, {place.selection + step, name, ""}, values);
    }
  } else if (value.is_array()) {
    for (size_t i = 0; i < value.size(); ++i)
      add_json_values(value[i], {fmt::format("{}[{}]", place.selection, i), place.name, ""},
                      values);
  } else if (!value.is_null()) {
    values.push_back(
        {place.selection, place.name, value.is_string() ? value.get<std::string>() : value.dump()});
  }
}

// The value of an attribute within the text of a tag.
std::string attribute_in(std::string_view tag, const std::string& name) {
  for (const char quote : {'"', '\''}) {
    const std::string begin = fmt::format(" {}={}", name, quote);
    if (const size_t at = tag.find(begin); at != std::string_view::npos) {
      tag.remove_prefix(at + begin.size());
      return std::string(tag.substr(0, tag.find(quote)));
    }
  }
  return "";
}

// A form has its token against forgery in a hidden input, and a script finds it in a meta tag.
void add_html_values(std::string_view page, std::vector<ReplyValue>& values) {
  for (size_t at = 0, end = 0; (at = page.find('<', end)) != std::string_view::npos;) {
    end = std::min(page.find('>', at), page.size());
    const std::string_view tag = page.substr(at, end - at);
    const bool is_input = tag.starts_with("<input") && attribute_in(tag, "type") == "hidden";
    if ((!is_input && !tag.starts_with("<meta")) || values.size() >= kMaxReplyValues) continue;
    const std::string name = attribute_in(tag, "name");
    if (!name.empty())
      values.push_back({"input:" + name, name, attribute_in(tag, is_input ? "value" : "content")});
  }
}

void add_header_values(const Header& header, std::vector<ReplyValue>& values) {
  constexpr std::array<std::string_view, 9> kOfTransport{
      "content-", "date",     "server",          "connection",  "keep-alive",
      "vary",     "transfer", "access-control-", "x-powered-by"};
  const std::string name = ascii_lower(header.name());
  const std::string_view value = header.value();
  if (name == "set-cookie") {
    const std::string_view pair = value.substr(0, value.find(';'));
    const std::string cookie(without_blanks(pair.substr(0, pair.find('='))));
    values.push_back(
        {"cookie:" + cookie, cookie, percent_decoded(pair.substr(pair.find('=') + 1))});
    return;
  }
  if (std::ranges::any_of(kOfTransport, [&](auto begin) { return name.starts_with(begin); }))
    return;
  values.push_back({"header:" + header.name(), header.name(), header.value()});
  const std::vector<std::string> segments = split_words(value.substr(0, value.find('?')), "/");
  if (name == "location" && !segments.empty())
    values.push_back({"location:-1", "id", percent_decoded(segments.back())});
}

// "$['a'][0]" and "$.a.0" both give the steps a and 0.
std::vector<std::string> steps_of_selection(std::string_view path) {
  std::vector<std::string> steps;
  for (size_t at = 1, end = 0; at < path.size(); at = end) {
    const bool is_quoted = path.substr(at).starts_with("['") || path.substr(at).starts_with("[\"");
    end = std::min(is_quoted ? path.find(path[at + 1], at + 2) : path.find_first_of(".[]", at + 1),
                   path.size());
    at += is_quoted ? 2 : 1;
    if (end > at) steps.emplace_back(path.substr(at, end - at));
    end += is_quoted ? 1 : 0;
  }
  return steps;
}

std::optional<std::string> selected_in_json(const nlohmann::json& whole, std::string_view path) {
  const nlohmann::json* value = &whole;
  for (const std::string& step : steps_of_selection(path)) {
    const int64_t size = std::ssize(*value);
    const int64_t index = std::strtoll(step.c_str(), nullptr, 10);
    if (value->is_array() && index >= -size && index < size) {
      value = &(*value)[static_cast<size_t>(index < 0 ? index + size : index)];
    } else if (value->is_object() && value->contains(step)) {
      value = &(*value)[step];
    } else {
      return std::nullopt;
    }
  }
  if (value->is_null() || value->is_structured()) return std::nullopt;
  return value->is_string() ? value->get<std::string>() : value->dump();
}

}  // namespace

std::vector<ReplyValue> values_in(const Reply& reply) {
  std::vector<ReplyValue> values;
  const std::string_view body = without_blanks(reply.body());
  if (const auto json = nlohmann::json::parse(body, nullptr, false); !json.is_discarded()) {
    add_json_values(json, {"$", "", ""}, values);
  } else if (body.starts_with('<')) {
    add_html_values(body, values);
  } else if (!body.empty() && body.size() <= kMaxBareValueBytes) {
    values.push_back({"$", "", std::string(body)});
  }
  for (const Header& header : reply.header()) add_header_values(header, values);
  std::erase_if(values, [](const ReplyValue& value) { return value.text.empty(); });
  return values;
}

std::optional<std::string> selected(const Reply& reply, std::string_view selection) {
  constexpr std::string_view kHeader = "header:";
  if (selection.starts_with(kHeader)) {
    const std::string_view value =
        files::header_value(reply.header(), ascii_lower(selection.substr(kHeader.size())));
    return value.empty() ? std::nullopt : std::optional<std::string>(value);
  }
  if (selection.starts_with('$')) {
    const auto json = nlohmann::json::parse(reply.body(), nullptr, false);
    if (selection == "$" && !json.is_string()) return std::string(without_blanks(reply.body()));
    return selected_in_json(json, selection);
  }
  const std::vector<ReplyValue> values = values_in(reply);
  const auto found = std::ranges::find(values, selection, &ReplyValue::selection);
  return found == values.end() ? std::nullopt : std::optional(found->text);
}

}  // namespace seedbed::examples
