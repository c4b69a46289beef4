#include "sim/run/branch/message_shapes.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <typeinfo>

#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"

namespace seedbed {

using google::protobuf::FieldDescriptor;

MessageShapes::Type MessageShapes::type_of(const google::protobuf::Message& message) {
  const FlatTable<Type>::Key key{reinterpret_cast<uintptr_t>(&typeid(message))};
  if (const Type* known = types_.find(key)) return *known;
  Type type{.first_field = static_cast<uint32_t>(fields_.size())};
  const google::protobuf::Descriptor* descriptor = nullptr;
  {
    // Protobuf builds these tables at their first use, and they must outlive the run.
    const RunArena::Outside outside;
    type.reflection = message.GetReflection();
    descriptor = message.GetDescriptor();
    for (int i = 0; i < descriptor->field_count(); ++i) (void)descriptor->field(i)->type();
  }
  for (int i = 0; i < descriptor->field_count(); ++i) {
    const FieldDescriptor* field = descriptor->field(i);
    const FieldDescriptor::CppType kind = field->cpp_type();
    const bool counts = kind == FieldDescriptor::CPPTYPE_BOOL ||
                        kind == FieldDescriptor::CPPTYPE_ENUM ||
                        kind == FieldDescriptor::CPPTYPE_MESSAGE;
    if (counts && !field->is_map()) fields_.push_back(field);
  }
  type.fields = static_cast<uint32_t>(fields_.size()) - type.first_field;
  return types_[key] = type;
}

uint64_t MessageShapes::shape_of(const google::protobuf::Message& message, int depth) {
  constexpr int kMaxDepth = 2;  // an envelope, its message, and one part of that
  const Type type = type_of(message);
  const google::protobuf::Reflection& reflection = *type.reflection;
  uint64_t shape = 0;
  for (uint32_t i = 0; i < type.fields; ++i) {
    const FieldDescriptor* field = fields_[type.first_field + i];
    uint64_t value = 0;
    if (field->is_repeated()) {
      value = reflection.FieldSize(message, field) > 0 ? 1 : 0;
    } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_BOOL) {
      value = reflection.GetBool(message, field) ? 1 : 0;
    } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_ENUM) {
      value = static_cast<uint64_t>(reflection.GetEnumValue(message, field));
    } else if (reflection.HasField(message, field)) {
      value =
          depth == kMaxDepth ? 1 : 1 + shape_of(reflection.GetMessage(message, field), depth + 1);
    }
    if (value != 0) shape = mix(shape + i, value);
  }
  return shape;
}

}  // namespace seedbed
