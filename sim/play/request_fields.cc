#include "sim/play/request_fields.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed::play {
namespace {

void require_type(bool holds, const char* name, std::string_view type) {
  if (!holds) throw BadRequest(fmt::format("The field '{}' must be {}.", name, type));
}

}  // namespace

const Json& field(const Json& object, const char* name) {
  if (!object.contains(name))
    throw BadRequest(fmt::format("The request lacks the field '{}'.", name));
  return object.at(name);
}

int64_t integer_field(const Json& object, const char* name, IntegerRange range) {
  const Json& value = field(object, name);
  // As a double, a number beyond int64_t does not wrap into the range.
  require_type(value.is_number_integer() && value.get<double>() >= static_cast<double>(range.min) &&
                   value.get<double>() <= static_cast<double>(range.max),
               name, fmt::format("a whole number from {} to {}", range.min, range.max));
  return value.get<int64_t>();
}

std::string text_field(const Json& object, const char* name) {
  const Json& value = field(object, name);
  require_type(value.is_string(), name, "a text");
  return value.get<std::string>();
}

std::vector<std::string> texts_field(const Json& object, const char* name) {
  const Json& value = field(object, name);
  const auto is_text = [](const Json& element) { return element.is_string(); };
  require_type(
      value.is_array() && !value.empty() && std::all_of(value.begin(), value.end(), is_text), name,
      "a list with at least one text");
  return value.get<std::vector<std::string>>();
}

bool flag_field(const Json& object, const char* name) {
  if (!object.contains(name)) return false;
  require_type(object.at(name).is_boolean(), name, "true or false");
  return object.at(name).get<bool>();
}

}  // namespace seedbed::play
