#include "sim/run/text/options_text.h"

#include <fmt/format.h>

#include "sim/run/components/components.h"
#include "sim/run/text/text_blocks.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;
using google::protobuf::TextFormat;

std::string value_text(const Message& message, const FieldDescriptor& field, int index) {
  std::string value;
  TextFormat::PrintFieldValueToString(message, &field, index, &value);
  if (field.message_type() == nullptr) return fmt::format("{}: {}\n", field.name(), value);
  return fmt::format("{} {{\n{}}}\n", field.name(), indented(value));
}

std::string fields_text(const Message& options, const Message& defaults) {
  const Reflection& reflection = *options.GetReflection();
  std::string text;
  for (int i = 0; i < options.GetDescriptor()->field_count(); ++i) {
    const FieldDescriptor& field = *options.GetDescriptor()->field(i);
    if (field.is_repeated()) {
      const int size = reflection.FieldSize(options, &field);
      if (size == 0 && reflection.FieldSize(defaults, &field) > 0)
        text += fmt::format("{}: []\n", field.name());
      for (int index = 0; index < size; ++index) text += value_text(options, field, index);
      continue;
    }
    const bool overrides_with_zero = !field.has_presence() && reflection.HasField(defaults, &field);
    if (!reflection.HasField(options, &field) && !overrides_with_zero) continue;
    if (field.message_type() == nullptr) {
      text += value_text(options, field, -1);
      continue;
    }
    const std::string nested = fields_text(reflection.GetMessage(options, &field),
                                           reflection.GetMessage(defaults, &field));
    text += fmt::format("{} {{\n{}}}\n", field.name(), indented(nested));
  }
  return text;
}

}  // namespace

std::optional<std::string> take_option_fields(std::string& scenario) {
  std::string without_fields = scenario;
  std::optional<std::string> block = take_block(without_fields, "options");
  if (!block) return std::nullopt;
  const std::string_view first = first_token(*block);
  if (first == "type_url") return std::nullopt;
  if (first == "[") return take_block(*block, "]");  // [type.googleapis.com/NAME] { ... }
  scenario = std::move(without_fields);
  return block;
}

std::vector<std::optional<std::string>> take_component_option_fields(std::string& scenario) {
  std::vector<std::optional<std::string>> fields;
  edit_blocks(scenario, "component", [&](std::string& component) {
    if (std::ssize(fields) == kMaxComponents) {
      throw ConfigError(fmt::format("a scenario may have {} components at most", kMaxComponents));
    }
    fields.push_back(take_option_fields(component));
  });
  return fields;
}

void overwrite_options(Message& options, Message& given, const TextFormat::ParseInfoTree& written) {
  const Reflection& reflection = *options.GetReflection();
  for (int i = 0; i < options.GetDescriptor()->field_count(); ++i) {
    const FieldDescriptor* field = options.GetDescriptor()->field(i);
    if (written.GetLocation(field, field->is_repeated() ? 0 : -1).line < 0) continue;
    if (field->is_repeated() || field->message_type() == nullptr) {
      reflection.SwapFields(&options, &given, {field});
    } else {
      overwrite_options(*reflection.MutableMessage(&options, field),
                        *reflection.MutableMessage(&given, field),
                        *written.GetTreeForNested(field, -1));
    }
  }
}

std::string options_block(const Message& options, const Message& defaults) {
  const std::string typed =
      fmt::format("[type.googleapis.com/{}] {{\n{}}}\n", options.GetDescriptor()->full_name(),
                  indented(fields_text(options, defaults)));
  return fmt::format("options {{\n{}}}\n", indented(typed));
}

}  // namespace seedbed
