#include "tools/cli/common/scenario_origin.h"

#include <filesystem>
#include <system_error>
#include <vector>

#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// The inverse of shell_word(), for words that blanks separate.
std::vector<std::string> unquoted_words(std::string_view line) {
  std::vector<std::string> words{""};
  bool is_quoted = false;
  for (size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\'') {
      is_quoted = !is_quoted;
    } else if (line[i] == ' ' && !is_quoted) {
      words.emplace_back();
    } else {
      if (line[i] == '\\' && !is_quoted && i + 1 < line.size()) ++i;
      words.back() += line[i];
    }
  }
  return words;
}

bool is_existing_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

}  // namespace

LoadRequest request_of_stored_options(std::string_view options) {
  const std::vector<std::string> words = unquoted_words(options);
  LoadRequest request;
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string& option = words[i];
    if (option == "--images") request.images = true;
    if (i + 1 == words.size()) break;
    if (option == "--set") request.settings.push_back(words[++i]);
    if (option == "--command") request.command = words[++i];
    if (option == "--level") request.level = words[++i];
  }
  return request;
}

ScenarioOrigin origin_of(const Selection& selection) {
  const Scenario& scenario = selection.scenario;
  if (!subject_of(scenario).is_users_code) return {};
  ScenarioOrigin origin{.settings = stored_settings(selection.request)};
  note_origin(origin, scenario);
  origin.by_name = selection.where == shell_word(scenario.name) && selection.file != scenario.name;
  // After a merge, the absolute path is that of another machine.
  const std::string& file = is_existing_file(scenario.name) ? scenario.name : selection.file;
  if (!origin.by_name && is_existing_file(file)) {
    std::error_code ignored;
    origin.file = std::filesystem::path(file).lexically_proximate(
        file.starts_with('/') ? std::filesystem::current_path(ignored) : "");
  }
  return origin;
}

}  // namespace seedbed
