#include "sim/world/state_fields.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <utility>
#include <vector>

#include "sim/world/state_report.pb.h"

namespace seedbed {

void StateFields::at(std::string_view state, uint64_t position) {
  report_.set_state(std::string(state));
  report_.set_position(position);
}

void StateFields::add(std::string name, std::string value) {
  world::StateReport::Field& field = *report_.add_field();
  field.set_name(std::move(name));
  field.set_value(std::move(value));
}

void StateFields::add(std::string name, int64_t value) {
  add(std::move(name), fmt::to_string(value));
}

void StateFields::add(const std::string& name, const google::protobuf::Message& message) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  // An empty message still differs from an absent one.
  if (fields.empty()) add(name, "{}");
  for (const google::protobuf::FieldDescriptor* field : fields) {
    const bool repeated = field->is_repeated();
    const int count = repeated ? reflection.FieldSize(message, field) : 1;
    for (int i = 0; i < count; ++i) {
      std::string path = repeated ? fmt::format("{}.{}[{}]", name, field->name(), i)
                                  : fmt::format("{}.{}", name, field->name());
      if (field->message_type() != nullptr) {
        add(path, repeated ? reflection.GetRepeatedMessage(message, field, i)
                           : reflection.GetMessage(message, field));
        continue;
      }
      std::string value;
      google::protobuf::TextFormat::PrintFieldValueToString(message, field, repeated ? i : -1,
                                                            &value);
      add(std::move(path), std::move(value));
    }
  }
}

}  // namespace seedbed
