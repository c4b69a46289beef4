// Reads the JSON of test runners, in which any field may be absent or have another type.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace seedbed::runners {

using Json = nlohmann::ordered_json;

// The result is no object if `text` is not JSON.
inline Json parse_json(std::string_view text) {
  return Json::parse(text, nullptr, /*allow_exceptions=*/false);
}

// Null if there is no such field.
inline const Json& field_of(const Json& object, const char* name) {
  static const Json kNull;
  return object.is_object() && object.contains(name) ? object[name] : kNull;
}

// Empty unless the field is a text.
inline std::string text_of(const Json& object, const char* name) {
  const Json& field = field_of(object, name);
  return field.is_string() ? field.get<std::string>() : "";
}

}  // namespace seedbed::runners
