// Fills a FieldList from the members of a state, by their types.
//
//   FieldList fields;
//   add_fields(fields, "intent", intents_);      // one for each key: intent "k1" is {7, "a"}
//   add_fields(fields, "closed timestamp", closed_);
//
// A value is anything that Codec encodes, or a Protocol Buffers message.
#pragma once

#include <google/protobuf/message.h>
#include <google/protobuf/text_format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/parts/machine/field_list.h"
#include "sim/core/codec.h"

namespace seedbed::services {

// The text format of a message. ShortDebugString() would not do: newer versions of Protocol Buffers
// add random spaces to it, which would change a trace from one process to the next.
inline std::string one_line_text(const google::protobuf::Message& message) {
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  (void)printer.PrintToString(message, &text);
  if (text.ends_with(' ')) text.pop_back();
  return text;
}

template <class T>
std::string field_text(const T& value) {
  using codec_internal::kIs;
  if constexpr (codec_internal::kIsNumber<T>) {
    return std::to_string(static_cast<int64_t>(value));
  } else if constexpr (codec_internal::kIsString<T>) {
    return std::string(1, '"').append(value).append(1, '"');
  } else if constexpr (std::is_base_of_v<google::protobuf::Message, T>) {
    return one_line_text(value);
  } else if constexpr (kIs<T, std::optional>) {
    return value ? field_text(*value) : "none";
  } else if constexpr (kIs<T, std::variant>) {
    return std::visit([](const auto& alternative) { return field_text(alternative); }, value);
  } else {
    std::string text(1, '{');
    const auto append = [&](const auto&... parts) {
      (text.append(text.size() > 1 ? ", " : "").append(field_text(parts)), ...);
    };
    if constexpr (kIs<T, std::pair>) {
      append(value.first, value.second);
    } else if constexpr (requires { value.begin(); }) {
      for (const auto& element : value) append(element);
    } else {
      codec_internal::visit_members(value, append);
    }
    return text += '}';
  }
}

// Adds a field for each entry of a map, and one field for any other value.
template <class T>
void add_fields(FieldList& fields, const std::string& name, const T& value) {
  if constexpr (requires { typename T::mapped_type; }) {
    for (const auto& [key, entry] : value) add_fields(fields, name + ' ' + field_text(key), entry);
  } else {
    fields.emplace_back(name, field_text(value));
  }
}

}  // namespace seedbed::services
