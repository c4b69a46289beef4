// Reads an option of a protocol whose schema the caller does not know.
//
//   const int percent = option_value(scenario, {"supervision", "stall_percent"});
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <initializer_list>

#include "sim/run/scenario.h"

namespace seedbed {

// The value of a 32-bit integer, an enum or a bool, or the size of a repeated field. 0 if there is
// no such field at `path`.
inline int option_value(const Scenario& scenario, std::initializer_list<const char*> path) {
  using google::protobuf::FieldDescriptor;
  const google::protobuf::Message* message = scenario.options.get();
  for (const char* const name : path) {
    const FieldDescriptor* const field =
        message == nullptr ? nullptr : message->GetDescriptor()->FindFieldByName(name);
    if (field == nullptr) return 0;
    const google::protobuf::Reflection& reflection = *message->GetReflection();
    if (field->is_repeated()) return reflection.FieldSize(*message, field);
    switch (field->cpp_type()) {
      case FieldDescriptor::CPPTYPE_INT32: return reflection.GetInt32(*message, field);
      case FieldDescriptor::CPPTYPE_ENUM: return reflection.GetEnumValue(*message, field);
      case FieldDescriptor::CPPTYPE_BOOL: return reflection.GetBool(*message, field) ? 1 : 0;
      case FieldDescriptor::CPPTYPE_MESSAGE:
        if (!reflection.HasField(*message, field)) return 0;
        message = &reflection.GetMessage(*message, field);
        break;
      default: return 0;
    }
  }
  return 0;
}

}  // namespace seedbed
