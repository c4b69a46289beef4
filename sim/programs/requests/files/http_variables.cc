#include "sim/programs/requests/files/http_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/files/dynamic_values.h"
#include "sim/programs/requests/files/fields.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/selections.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxReferenceBytes = 256;
constexpr size_t kMaxVariableDepth = 32;

// The text between the braces of the reference with which `text` begins. Empty if there is none.
std::string_view reference_at_start(std::string_view text) {
  const std::string_view inner = before(text.substr(2, kMaxReferenceBytes), "{}\n");
  const bool is_closed = text.substr(2 + inner.size()).starts_with("}}");
  return is_closed && !without_blanks(inner).empty() ? inner : "";
}

// "$.a.b", "a.b" and "*" become ".a.b", ".a.b" and "".
std::string path_without_root(std::string_view path) {
  if (path.empty() || path == "*") return "";
  if (path.starts_with('$')) return std::string(path.substr(1));
  return (path.starts_with('[') ? "" : ".") + std::string(path);
}

std::optional<std::string> part_of_body(const std::string& body, const std::string& path) {
  if (path.empty()) return body;
  const std::optional<std::vector<PathStep>> steps = steps_of_path(path);
  if (!steps) return std::nullopt;
  const Json document = Json::parse(body, nullptr, /*allow_exceptions=*/false);
  const Json* part = &document;
  for (const auto& [key, is_index] : *steps) {
    const size_t index = std::strtoul(key.c_str(), nullptr, 10);
    const bool is_item = is_index && part->is_array() && index < part->size();
    part = is_item ? &(*part)[index] : &member_of(*part, key);
  }
  if (part->is_null() || !part->is_primitive()) return std::nullopt;
  return text_of_value(*part);
}

}  // namespace

HttpVariables::HttpVariables(RequestFile& file)
    : file_(file), environment_(environment_beside(file)) {}

void HttpVariables::define(const std::string& name, std::string_view text, size_t line) {
  definitions_[name] = {.text = std::string(text), .line = line};
}

void HttpVariables::set(const std::string& name, std::string value) {
  definitions_[name] = {.text = std::move(value), .is_final = true};
}

void HttpVariables::set_unknown(const std::string& name, size_t line) {
  definitions_[name] = {.text = variable(name), .line = line, .is_final = true, .is_unknown = true};
}

void HttpVariables::name_last_request(const std::string& name) {
  named_requests_[name] = file_.requests.size() - 1;
}

std::string HttpVariables::expanded(std::string_view text, size_t line) {
  file_.spend(text.size(), line);
  const uint64_t place = mix(hash_bytes(file_.name()), mix(line, hash_bytes(text)));
  std::string result;
  for (size_t at = 0; (at = text.find("{{")) != std::string_view::npos;) {
    const std::string_view reference = reference_at_start(text.substr(at));
    result += text.substr(0, reference.empty() ? at + 1 : at);
    text.remove_prefix(reference.empty() ? at + 1 : at + reference.size() + 4);
    if (reference.empty()) continue;
    const std::string value = value_of(without_blanks(reference), line, mix(place, text.size()));
    file_.spend(value.size(), line);
    result += value;
  }
  return result.append(text);
}

std::string HttpVariables::value_of(std::string_view reference, size_t line, uint64_t place) {
  if (++depth_ > kMaxVariableDepth)
    file_.refuse(line, fmt::format("the variable {} is defined by itself", reference));
  std::optional<std::string> value;
  if (reference.starts_with('%')) {
    value = encoded_component(value_of(reference.substr(1), line, place));
  } else if (reference.starts_with('$')) {
    value = value_of_call(reference, line, place);
  } else {
    value = value_of_name(std::string(reference), line);
    if (!value) value = value_of_request(reference);
  }
  --depth_;
  if (value) return *value;
  if (contains(reference, ".response.")) return variable(last_key(reference));
  if (!std::ranges::all_of(reference, is_name_character)) not_understood = reference;
  return variable(reference);
}

std::string HttpVariables::value_of_call(std::string_view call, size_t line, uint64_t place) {
  if (std::optional<std::string> value = dynamic_value(call, place)) return *value;
  const std::string_view function = before(call, " \t.");
  std::string name(without_blanks(after(call, " \t.")));
  if (function == "$shared" && environment_.shared.contains(name))
    return expanded(environment_.shared.at(name), line);
  if (!is_among(function, "$dotenv $processEnv $env")) {
    // The others give tokens, which are followed like any placeholder.
    if (!is_among(function, "$shared $auth $aadToken $aadV2Token $oidcAccessToken"))
      not_understood = call;
    return variable(last_key(call));
  }
  if (name.starts_with('%')) name = value_of_name(name.substr(1), line).value_or(name.substr(1));
  if (file_.shared.made_up_secrets.contains(name)) return file_.shared.made_up_secrets.at(name);
  const char* value = std::getenv(name.c_str());
  if (function == "$dotenv") {
    if (!dotenv_) dotenv_ = dotenv_beside(file_);
    value = dotenv_->contains(name) ? dotenv_->at(name).c_str() : nullptr;
  }
  if (value == nullptr) return variable(name);
  file_.shared.private_values.emplace(value, name);
  return value;
}

// An empty credential is a blank that the user was to fill in.
std::optional<std::string> HttpVariables::value_of_name(const std::string& name, size_t line) {
  std::optional<std::string> value;
  if (const auto found = definitions_.find(name); found != definitions_.end()) {
    const Definition& definition = found->second;
    if (definition.is_unknown) {
      file_.warn(definition.line,
                 fmt::format("Seedbed runs no JavaScript, so {} counts as undefined", name));
    }
    value = definition.is_final ? definition.text : expanded(definition.text, definition.line);
  } else if (environment_.variables.contains(name)) {
    value = expanded(environment_.variables.at(name), line);
    if (environment_.private_names.contains(name))
      file_.shared.private_values.emplace(*value, name);
  }
  return value == "" && is_name_of_credential(name) ? std::nullopt : value;
}

// NAME.(request|response).(body|headers).PART
std::optional<std::string> HttpVariables::value_of_request(std::string_view reference) {
  const auto named = named_requests_.find(before(reference, "."));
  if (named == named_requests_.end()) return std::nullopt;
  const std::string_view message = after(reference, ".");
  const std::string_view section = after(message, ".");
  const std::string_view part =
      section.starts_with("body[") ? section.substr(4) : after(section, ".");
  const bool is_header = before(section, ".") == "headers";
  if (!is_header && before(section, ".[") != "body") return std::nullopt;
  if (before(message, ".") == "request") {
    const Request& request = file_.requests[named->second].request;
    file_.spend(request.ByteSizeLong(), file_.requests[named->second].line);
    if (is_header) return std::string(header_value(request.header(), ascii_lower(part)));
    return part_of_body(request.body(), path_without_root(part));
  }
  const std::optional<std::string> selection =
      is_header ? "header:" + std::string(part) : json_selection(path_without_root(part));
  if (before(message, ".") != "response" || !selection) return std::nullopt;
  return file_.capture(named->second, named->first + "." + last_key(part), *selection);
}

}  // namespace seedbed::examples::files
