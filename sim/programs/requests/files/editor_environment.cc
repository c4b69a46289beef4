#include "sim/programs/requests/files/editor_environment.h"

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/programs/compose/env_file.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr const char* kSharedEnvironment = "$shared";

// The path from the folder of `file`. Outside of a repository, only that folder counts.
std::string nearest_file(const RequestFile& file, const std::string& name) {
  std::string way;
  std::string found;
  std::error_code ignored;
  for (auto folder = file.path().lexically_normal().parent_path(); folder.has_relative_path();
       folder = folder.parent_path(), way += "../") {
    if (found.empty() && is_regular_file(folder / name, ignored)) found = way + name;
    if (exists(folder / ".git", ignored)) return found.empty() ? name : found;
  }
  return name;
}

// Settings may have a comma after the last member. Comments become blanks, so that lines stay.
std::string as_strict_json(std::string text) {
  size_t comma = std::string::npos;
  for (size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = std::string_view(text).substr(at);
    if (rest.starts_with("//") || rest.starts_with("/*")) {
      const size_t end = rest[1] == '/' ? rest.find('\n') : rest.find("*/", 2);
      const size_t length = end == std::string::npos ? rest.size() : end + (rest[1] == '/' ? 0 : 2);
      for (size_t i = at; i < at + length; ++i) text[i] = text[i] == '\n' ? '\n' : ' ';
      at += length - 1;
    } else if (!contains(" \t\n", rest[0])) {
      if (contains("]}", rest[0]) && comma != std::string::npos) text[comma] = ' ';
      comma = rest[0] == ',' ? at : std::string::npos;
      if (rest[0] == '"') at += json_string_length(rest) - 1;
    }
  }
  return text;
}

// `member` is the key under which the file has its environments, or null if it has only those.
Json environments_in(RequestFile& file, const std::string& name, const char* member = nullptr) {
  const std::string path = nearest_file(file, name);
  const std::string text = file.text_beside(path, 0);
  if (without_blanks(text).empty() || (member != nullptr && !contains(text, member))) return {};
  const RequestFile source(file.path().parent_path(), path, file.shared);
  Json all = parsed_json(as_strict_json(text), source);
  if (!all.is_object()) source.refuse(1, "expected an object with a member for each environment");
  return member == nullptr ? std::move(all) : std::move(all[member]);
}

Variables variables_in(const Json& environments, const std::string& name) {
  Variables variables;
  const Json& environment = member_of(environments, name);
  if (!environment.is_object()) return variables;
  for (const auto& [key, value] : environment.items()) {
    if (value.is_primitive() && !value.is_null()) variables[key] = text_of_value(value);
    if (!value.is_object()) continue;
    for (const auto& [inner_key, inner] : value.items()) {
      if (inner.is_primitive()) variables[key + "." + inner_key] = text_of_value(inner);
    }
  }
  return variables;
}

int suitability(const Json& environments, const std::string& name) {
  const std::string lower = ascii_lower(name);
  const bool names_this_host =
      std::ranges::any_of(variables_in(environments, name), [](const auto& one) {
        return contains(one.second, "localhost") || contains(one.second, "127.0.0.1");
      });
  if (lower == "seedbed") return 8;
  return (names_this_host ? 4 : 0) + (contains(lower, "local") ? 2 : 0) +
         (contains(lower, "dev") ? 1 : 0);
}

}  // namespace

EditorEnvironment environment_beside(RequestFile& file) {
  // Later sources take precedence.
  std::vector<Json> sources;
  sources.push_back(
      environments_in(file, ".vscode/settings.json", "rest-client.environmentVariables"));
  sources.push_back(environments_in(file, "http-client.env.json"));
  sources.push_back(environments_in(file, "http-client.private.env.json"));
  std::string chosen;
  int best = -1;
  for (const Json& source : sources) {
    if (!source.is_object()) continue;
    for (const auto& entry : source.items()) {
      const int score = entry.key() == kSharedEnvironment ? -1 : suitability(source, entry.key());
      if (score > best) chosen = entry.key();
      best = std::max(best, score);
    }
  }
  EditorEnvironment environment;
  for (const std::string& name : {std::string(kSharedEnvironment), chosen}) {
    environment.shared = environment.variables;
    for (const Json& source : sources) {
      for (const auto& [key, value] : variables_in(source, name)) {
        environment.variables[key] = value;
        if (&source == &sources.back()) environment.private_names.insert(key);
      }
    }
  }
  return environment;
}

Variables dotenv_beside(RequestFile& file) {
  const std::string path = nearest_file(file, ".env");
  const Variables none;
  Variables variables;
  compose_file::Reading reading;
  compose_file::read_env_file({.text = file.text_beside(path, 0), .name = path}, {&none}, variables,
                              reading);
  return variables;
}

}  // namespace seedbed::examples::files
