#include "sim/programs/compose/scenario_text.h"

#include <fmt/format.h>
#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <charconv>

#include "sim/core/check.h"
#include "sim/run/text/text_blocks.h"
#include "sim/run/text/unknown_protocol.h"

namespace seedbed::compose_file {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

// The file name in the parser's messages, which with_original_place() replaces.
constexpr std::string_view kGeneratedFile = "x-seedbed";
constexpr std::string_view kTextKey = "textproto";

std::string string_literal(std::string_view text) {
  std::string literal = "\"";
  for (const char c : text) {
    if (c == '\n') {
      literal += "\\n";
    } else if (static_cast<unsigned char>(c) < ' ' || static_cast<unsigned char>(c) > '~') {
      literal += fmt::format("\\{:03o}", static_cast<unsigned char>(c));
    } else {
      if (c == '"' || c == '\\') literal += '\\';
      literal += c;
    }
  }
  return literal + '"';
}

// A number, a boolean or the name of a constant.
std::string single_token(const Tree& value, const FieldDescriptor& field) {
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) return value.flag() ? "true" : "false";
  const std::string& text = value.text();
  const google::protobuf::EnumDescriptor* const constants = field.enum_type();
  if (constants != nullptr && constants->FindValueByName(text) != nullptr) return text;
  const bool is_real = field.cpp_type() == FieldDescriptor::CPPTYPE_DOUBLE ||
                       field.cpp_type() == FieldDescriptor::CPPTYPE_FLOAT;
  if (!text.empty() &&
      text.find_first_not_of(is_real ? "0123456789-+.eE" : "0123456789-") == std::string::npos)
    return text;
  const std::string number = is_real ? "a number" : "a whole number";
  value.place.refuse(fmt::format(
      "{}: expected {}, and found '{}'", field.name(),
      constants == nullptr ? number : fmt::format("a name like {}", constants->value(0)->name()),
      text));
}

// "5" or "1..5", as a mapping.
Tree range_in(const Tree& value) {
  const size_t dots = value.text().find("..");
  Tree range(Tree::Kind::kMapping, value.place);
  range.set("min", value.text().substr(0, dots));
  range.set("max", dots == std::string::npos ? value.text() : value.text().substr(dots + 2));
  return range;
}

}  // namespace

ScenarioText::ScenarioText(const Tree& fields, const ProtocolSpec* protocol,
                           std::string_view manual)
    : manual_(manual) {
  add_fields(fields, *run::Scenario::descriptor(), protocol, 0);
  places_.push_back(fields.place);
}

void ScenarioText::add_fields(const Tree& fields, const Descriptor& type,
                              const ProtocolSpec* protocol, size_t depth) {
  for (const Tree& entry : fields.entries()) {
    if (entry.key == kTextKey) continue;
    const FieldDescriptor* const field = type.FindFieldByName(entry.key);
    if (field == nullptr) {
      std::vector<std::string> names;
      names.reserve(static_cast<size_t>(type.field_count()));
      for (int i = 0; i < type.field_count(); ++i) names.emplace_back(type.field(i)->name());
      entry.place.refuse(unknown_name("field", entry.key, names, manual_));
    }
    if (field->is_repeated()) {
      // An empty list replaces the default one.
      if (entry.is_list() && entry.children().empty())
        add_line(fmt::format("{}: []", field->name()), entry.place, depth);
      for (const Tree& item : entry.as_list()) add_value(item, *field, protocol, depth);
    } else if (!entry.is_null()) {
      add_value(entry, *field, protocol, depth);
    }
  }
  for (const std::string& line : split(fields[kTextKey].text(), '\n'))
    add_line(line, fields[kTextKey].place, depth);
}

void ScenarioText::add_value(const Tree& value, const FieldDescriptor& field,
                             const ProtocolSpec* protocol, size_t depth) {
  const Descriptor* type = field.message_type();
  if (type == nullptr) {
    const bool is_text = field.cpp_type() == FieldDescriptor::CPPTYPE_STRING;
    add_line(fmt::format("{}: {}", field.name(),
                         is_text ? string_literal(value.text()) : single_token(value, field)),
             value.place, depth);
    return;
  }
  if (type == google::protobuf::Any::descriptor()) {
    if (protocol == nullptr) return;
    type = options_of(*protocol).GetDescriptor();
  } else if (type == run::Component::descriptor() && protocol != nullptr) {
    protocol = protocol->components.at(components_++).protocol;
  }
  const bool is_short_range = type == run::Range::descriptor() && value.is_scalar();
  add_line(fmt::format("{} {{", field.name()), value.place, depth);
  add_fields(is_short_range ? range_in(value) : value, *type, protocol, depth + 1);
  add_line("}", value.place, depth);
}

void ScenarioText::add_line(std::string_view line, const Place& place, size_t depth) {
  text_.append(2 * depth, ' ').append(line) += '\n';
  places_.push_back(place);
}

const Place& ScenarioText::place_of_line(size_t line) const {
  return places_[std::clamp<size_t>(line, 1, places_.size()) - 1];
}

std::string ScenarioText::with_original_place(std::string_view message) const {
  if (!message.starts_with(kGeneratedFile)) return std::string(message);
  message.remove_prefix(std::min(kGeneratedFile.size() + 1, message.size()));
  size_t line = 1;
  std::from_chars(message.data(), message.data() + message.size(), line);
  message.remove_prefix(std::min(message.find_first_not_of("0123456789:"), message.size()));
  return fmt::format("{}{}{}", place_of_line(line).text(), message.empty() ? "" : ":", message);
}

Scenario ScenarioText::parse(std::string_view name, std::span<const ProtocolSpec> protocols,
                             FieldPaths* written) const {
  try {
    return parse_unvalidated_scenario(text_, name, kGeneratedFile, protocols, written);
  } catch (const UnknownProtocol& error) {  // by its type, a partial program knows what to build
    std::vector<std::string> names;
    for (const ProtocolSpec& protocol : protocols) names.push_back(protocol.name);
    const std::string place = with_original_place(error.mention().place);
    throw UnknownProtocol({.name = error.mention().name, .place = place}, names);
  } catch (const ConfigError& error) {
    throw ConfigError(with_original_place(error.what()));
  }
}

const Place& ScenarioText::place_of(std::string_view field) const {
  return place_of_line(position_of_field(text_, field).line);
}

}  // namespace seedbed::compose_file
