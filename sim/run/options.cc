#include "sim/run/options.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <cstdint>
#include <limits>

#include "sim/core/arena/arena.h"
#include "sim/core/check.h"
#include "sim/core/join.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

const OptionSpec* declaration_of(const ProtocolSpec& protocol, std::string_view name) {
  for (const OptionSpec& option : protocol.options) {
    if (option.name == name) return &option;
  }
  return nullptr;
}

// The value of a field that holds one whole number; nothing for other fields.
std::optional<int64_t> integer_in(const Message& message, const FieldDescriptor& field) {
  if (field.is_repeated()) return std::nullopt;
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32: return reflection.GetInt32(message, &field);
    case FieldDescriptor::CPPTYPE_INT64: return reflection.GetInt64(message, &field);
    case FieldDescriptor::CPPTYPE_UINT32: return reflection.GetUInt32(message, &field);
    case FieldDescriptor::CPPTYPE_UINT64:
      return static_cast<int64_t>(std::min<uint64_t>(reflection.GetUInt64(message, &field),
                                                     std::numeric_limits<int64_t>::max()));
    default: return std::nullopt;
  }
}

bool is_unset(const Message& message, const FieldDescriptor& field) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  if (field.is_repeated()) return reflection.FieldSize(message, &field) == 0;
  return field.has_presence() && !reflection.HasField(message, &field);
}

void set_default_number(Message& message, const FieldDescriptor* field, int64_t value) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  switch (field->cpp_type()) {
    case FieldDescriptor::CPPTYPE_BOOL: return reflection.SetBool(&message, field, value != 0);
    case FieldDescriptor::CPPTYPE_ENUM: return reflection.SetEnumValue(&message, field, value);
    case FieldDescriptor::CPPTYPE_INT32: return reflection.SetInt32(&message, field, value);
    case FieldDescriptor::CPPTYPE_UINT32: return reflection.SetUInt32(&message, field, value);
    case FieldDescriptor::CPPTYPE_UINT64: return reflection.SetUInt64(&message, field, value);
    default: return reflection.SetInt64(&message, field, value);  // aborts for another type
  }
}

}  // namespace

std::unique_ptr<const Message> make_default_options(const Message& prototype,
                                                    const std::vector<OptionSpec>& options) {
  const RunArena::Outside outside;
  std::unique_ptr<Message> defaults(prototype.New());
  for (const OptionSpec& option : options) {
    if (std::holds_alternative<std::monostate>(option.default_value)) continue;
    const FieldDescriptor* field = defaults->GetDescriptor()->FindFieldByName(option.name);
    CHECK(field != nullptr);
    if (const auto* text = std::get_if<std::string_view>(&option.default_value)) {
      defaults->GetReflection()->SetString(defaults.get(), field, std::string(*text));
    } else {
      set_default_number(*defaults, field, std::get<int64_t>(option.default_value));
    }
  }
  return defaults;
}

const OptionSpec* declared_range(const ProtocolSpec& protocol, std::string_view name) {
  const Message& defaults = options_of(protocol);
  const FieldDescriptor* field = defaults.GetDescriptor()->FindFieldByName(std::string(name));
  if (field == nullptr || !integer_in(defaults, *field)) return nullptr;
  return declaration_of(protocol, name);
}

std::vector<std::string> values_of_type(const FieldDescriptor& field) {
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) return {"false", "true"};
  std::vector<std::string> values;
  if (const auto* type = field.enum_type()) {
    for (int i = 0; i < type->value_count(); ++i) values.emplace_back(type->value(i)->name());
  }
  return values;
}

std::optional<Objection> illegal_option(const ProtocolSpec& protocol, const Message& options) {
  for (int i = 0; i < options.GetDescriptor()->field_count(); ++i) {
    const FieldDescriptor& field = *options.GetDescriptor()->field(i);
    if (field.is_repeated() || is_unset(options, field)) continue;
    const std::string path = fmt::format("{}{}", kOptionsPrefix, field.name());
    if (field.enum_type() != nullptr) {
      const int value = options.GetReflection()->GetEnumValue(options, &field);
      if (field.enum_type()->FindValueByNumber(value) != nullptr) continue;
      return Objection{path, fmt::format("{} = {} is none of {}", path, value,
                                         join_with(values_of_type(field), ", "))};
    }
    const OptionSpec* range = declaration_of(protocol, field.name());
    const std::optional<int64_t> value = integer_in(options, field);
    if (range != nullptr && value && (*value < range->min || *value > range->max)) {
      return Objection{
          path, fmt::format("{} = {} is outside {}..{}", path, *value, range->min, range->max)};
    }
  }
  return std::nullopt;
}

std::vector<OptionHelp> option_help(const ProtocolSpec& protocol) {
  const Message& defaults = options_of(protocol);
  std::vector<OptionHelp> rows;
  for (int i = 0; i < defaults.GetDescriptor()->field_count(); ++i) {
    const FieldDescriptor& field = *defaults.GetDescriptor()->field(i);
    OptionHelp row{.name = std::string(field.name()),
                   .values = std::string(field.type_name()),
                   .default_value = "unset"};
    if (const OptionSpec* range = declared_range(protocol, field.name())) {
      row.values = fmt::format("{}..{}", range->min, range->max);
    } else if (const std::vector<std::string> values = values_of_type(field); !values.empty()) {
      row.values = join_with(values, ", ");
    }
    if (!is_unset(defaults, field)) {
      google::protobuf::TextFormat::Printer printer;
      printer.SetSingleLineMode(true);
      printer.PrintFieldValueToString(defaults, &field, field.is_repeated() ? 0 : -1,
                                      &row.default_value);
    }
    if (const OptionSpec* option = declaration_of(protocol, field.name())) {
      row.meaning = option->meaning;
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

}  // namespace seedbed
