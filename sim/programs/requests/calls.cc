#include "sim/programs/requests/calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

namespace seedbed::examples {
namespace {

// Null unless `object` has that member.
const nlohmann::json* member_of(const nlohmann::json& object, const char* name) {
  return object.is_object() && object.contains(name) ? &object[name] : nullptr;
}

std::string first_field_in(const std::string& operation) {
  const auto is_of_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  const auto begin = std::find_if(std::ranges::find(operation, '{'), operation.end(), is_of_name);
  return {begin, std::find_if_not(begin, operation.end(), is_of_name)};
}

}  // namespace

std::string name_of_call(std::string_view body) {
  const auto json = nlohmann::json::parse(body, nullptr, false);
  const bool is_rpc = member_of(json, "jsonrpc") != nullptr;
  const nlohmann::json* const text = member_of(json, is_rpc ? "method" : "query");
  if (text == nullptr || !text->is_string()) return "";
  return is_rpc ? text->get<std::string>() : first_field_in(text->get<std::string>());
}

bool is_error_of_call(std::string_view body) {
  const auto json = nlohmann::json::parse(body, nullptr, false);
  if (member_of(json, "jsonrpc") != nullptr) {
    const nlohmann::json* const error = member_of(json, "error");
    return error != nullptr && !error->is_null();
  }
  const nlohmann::json* const errors = member_of(json, "errors");
  return errors != nullptr && errors->is_array() && !errors->empty() &&
         member_of(errors->front(), "message") != nullptr &&
         json.size() == 1 + json.count("data") + json.count("extensions");
}

std::string status_in_words(uint32_t status) {
  if (status == 0) return "no reply";
  return status > kWithErrors ? fmt::format("{} with errors", status - kWithErrors)
                              : std::to_string(status);
}

}  // namespace seedbed::examples
