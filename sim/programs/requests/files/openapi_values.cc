#include "sim/programs/requests/files/openapi_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "sim/core/join.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/reduction.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr int kMaxSchemaDepth = 12;
constexpr int kMaxRepeatedItems = 1000;

constexpr std::pair<std::string_view, std::string_view> kTextsOfFormats[] = {
    {"email", "ann@example.com"},
    {"date", "2030-01-01"},
    {"date-time", "2030-01-01T12:00:00Z"},
    {"time", "12:00:00Z"},
    {"uuid", "3f2b8c1e-5d4a-4b6f-a7c9-0e1d2f3a4b5c"},
    {"uri", "https://example.com/"},
    {"url", "https://example.com/"},
    {"ipv4", "192.0.2.1"},
    {"byte", "ZXhhbXBsZQ=="},
    {"password", "Annabel-27"}};

std::string in_brackets(const ExampleValues::Members& members, bool is_list) {
  std::vector<std::string> texts;
  for (const auto& [name, value] : members)
    texts.push_back(is_list ? value : json_string(name) + ": " + value);
  return (is_list ? "[" : "{") + join_with(texts, ", ") + (is_list ? "]" : "}");
}

std::string json_of(const Tree& value) {
  if (value.is_null()) return "null";
  if (value.is_scalar())
    return value.is_plain && Json::accept(value.text()) ? value.text() : json_string(value.text());
  ExampleValues::Members members;
  for (const Tree& child : value.children()) members.emplace_back(child.key, json_of(child));
  return in_brackets(members, value.is_list());
}

// Version 3.1 may list several, among them null.
bool has_type(const Tree& type, std::string_view name) {
  const auto is_it = [&](const Tree& one) { return one.is_scalar() && one.text() == name; };
  return is_it(type) || std::ranges::any_of(type.children(), is_it);
}

std::string number_for(const Tree& schema) {
  const auto bound = [&](const char* name, const char* exclusive, double sign) {
    const Tree& strict = schema[exclusive];  // a number since version 3.1, and a flag before
    const bool is_flag = has_type(strict, "true") || has_type(strict, "false");
    const Tree& value = strict.is_null() || is_flag ? schema[name] : strict;
    if (value.is_null()) return -sign * HUGE_VAL;
    const double margin = has_type(schema["type"], "integer") ? 1 : 0.5;
    return std::strtod(value.text().c_str(), nullptr) +
           (strict.is_null() || has_type(strict, "false") ? 0 : sign * margin);
  };
  const double value = std::min(std::max(1.0, bound("minimum", "exclusiveMinimum", 1)),
                                bound("maximum", "exclusiveMaximum", -1));
  const double step = std::strtod(schema["multipleOf"].text().c_str(), nullptr);
  return fmt::format("{}", step > 0 ? std::ceil(value / step) * step : value);
}

}  // namespace

const Tree& ExampleValues::resolved(const Tree& node) {
  if (!node.is_mapping()) return document_[""];  // such as the schema `true`
  const Tree* at = &node;
  for (int hops = 0; hops < kMaxSchemaDepth && (*at)["$ref"].is_scalar(); ++hops) {
    const std::string& target = (*at)["$ref"].text();
    at = &document_;
    for (std::string& key : split_words(percent_decoded(after(target, "#")), "/")) {
      for (size_t i = 0; (i = key.find('~', i)) != std::string::npos; ++i)
        key.replace(i, 2, key.compare(i, 2, "~1") == 0 ? "/" : "~");
      at = &(*at)[key];
    }
    if (target.starts_with('#') && !at->is_null()) continue;
    obstacle = fmt::format("{} is not within this file", target);
    return document_[""];
  }
  return *at;
}

std::optional<std::string> ExampleValues::stated_value(const Tree& holder, const Tree& type) {
  for (const std::string_view key : {"const", "example", "examples", "default", "enum"}) {
    const Tree* value = &holder[key];
    if (key == "examples" || key == "enum") {
      if (value->children().empty()) continue;
      const Tree& first = value->children().front();
      value = value->is_list() ? &first : &resolved(first)["value"];
    }
    if (value->is_null()) continue;
    if (value->is_scalar() && has_type(type, "string")) return json_string(value->text());
    // People also write a whole example as a text of JSON.
    if (value->is_scalar() && Json::accept(value->text())) return value->text();
    return json_of(*value);
  }
  return std::nullopt;
}

std::string ExampleValues::of_holder(const Tree& holder, const std::string& name) {
  // Version 2 has the schema of a parameter in the parameter.
  const Tree& schema = holder.find("schema") != nullptr ? holder["schema"] : holder;
  const std::optional<std::string> value = stated_value(holder, resolved(schema)["type"]);
  return value ? *value : of_schema(schema, name);
}

std::string ExampleValues::of_schema(const Tree& written, const std::string& name, int depth) {
  const Tree& schema = resolved(written);
  const Tree& type = schema["type"];
  file_.spend(name.size(), written.place.line);
  if (depth > kMaxSchemaDepth) obstacle = "its schema needs itself";
  if (depth > kMaxSchemaDepth) return "null";
  const bool is_quoted = has_type(type, "string");
  if (ascii_lower(name).ends_with("id") && created_.contains(stem_of_name(name)) &&
      (is_quoted || has_type(type, "integer")))
    return is_quoted ? json_string(variable(name)) : variable(name);
  if (std::optional<std::string> value = stated_value(schema, type)) {
    file_.spend(value->size(), written.place.line);
    return *value;
  }
  if (is_quoted) return json_string(text_for(schema, name));
  if (has_type(type, "integer") || has_type(type, "number")) return number_for(schema);
  if (has_type(type, "boolean")) return "true";
  if (has_type(type, "array")) {
    const int count = std::clamp(schema["minItems"].count(1), 1, kMaxRepeatedItems);
    Members items;
    while (std::ssize(items) < count)
      items.emplace_back("", of_schema(schema["items"], name, depth + 1));
    return in_brackets(items, true);
  }
  for (const char* const key : {"oneOf", "anyOf", "allOf"}) {
    const std::vector<Tree>& parts = schema[key].children();
    const bool is_choice = key != std::string_view("allOf") || parts.size() == 1;
    if (is_choice && !parts.empty() && schema["properties"].is_null())
      return of_schema(parts.front(), name, depth + 1);
  }
  Members members;
  add_members(schema, {}, depth, members);
  return in_brackets(members, false);
}

// A member that is optional is sent if it has an example, or if a whole body would be empty.
void ExampleValues::add_members(const Tree& schema, std::set<std::string> required, int depth,
                                Members& members) {
  const auto add_required = [&](const Tree& part) {
    for (const Tree& name : part["required"].children()) required.insert(name.text());
  };
  add_required(schema);
  for (const Tree& part : schema["allOf"].children()) add_required(resolved(part));
  for (const Tree& part : schema["allOf"].children()) {
    file_.spend(0, part.place.line);
    if (depth < kMaxSchemaDepth) add_members(resolved(part), required, depth + 1, members);
  }
  for (const Tree& property : schema["properties"].children()) {
    const Tree& own = resolved(property);
    const bool has_example = own.find("example") != nullptr || own.find("examples") != nullptr;
    const bool is_wanted =
        required.contains(property.key) || has_example || (required.empty() && depth <= 1);
    if (!is_wanted || has_type(own["readOnly"], "true") || has_type(property["readOnly"], "true"))
      continue;
    std::erase_if(members, [&](const auto& member) { return member.first == property.key; });
    members.emplace_back(property.key, of_schema(property, property.key, depth + 1));
  }
}

std::string ExampleValues::text_for(const Tree& schema, const std::string& name) {
  if (schema.find("pattern") != nullptr)
    obstacle = fmt::format("`{}` has a pattern, and needs an example", name);
  std::string text = "example";
  for (const auto& [format, value] : kTextsOfFormats) {
    if (schema["format"].text() == format) return std::string(value);
    if (ascii_lower(name).ends_with(format)) text = value;
  }
  const auto length = static_cast<int>(text.size());
  text.resize(std::min({std::max(length, schema["minLength"].count(0)),
                        schema["maxLength"].count(kMaxRepeatedItems), kMaxRepeatedItems}),
              'x');
  return text;
}

}  // namespace seedbed::examples::files
