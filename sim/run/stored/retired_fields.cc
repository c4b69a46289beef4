#include "sim/run/stored/retired_fields.h"

#include <string>

#include "sim/run/options.h"

namespace seedbed {
namespace {

constexpr std::string_view kRetiredFields[] = {"options.supervision.rules"};

void clear_field_at(google::protobuf::Message& message, std::string_view path) {
  const size_t dot = path.find('.');
  const auto* const field =
      message.GetDescriptor()->FindFieldByName(std::string(path.substr(0, dot)));
  const google::protobuf::Reflection& values = *message.GetReflection();
  if (field == nullptr || field->is_repeated() || !values.HasField(message, field)) return;
  if (dot == std::string_view::npos) {
    values.ClearField(&message, field);
  } else if (field->message_type() != nullptr) {
    clear_field_at(*values.MutableMessage(&message, field), path.substr(dot + 1));
  }
}

}  // namespace

std::span<const std::string_view> retired_fields() { return kRetiredFields; }

void drop_retired_fields(google::protobuf::Message& options) {
  for (const std::string_view path : kRetiredFields)
    clear_field_at(options, path.substr(kOptionsPrefix.size()));
}

}  // namespace seedbed
