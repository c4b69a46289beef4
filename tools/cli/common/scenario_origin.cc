#include "tools/cli/common/scenario_origin.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/core/strings.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/scenario_source.h"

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

// The options of a selection as arguments of set_fields(). A store keeps them only in this form.
std::vector<std::string> settings_in(std::string_view options) {
  const std::vector<std::string> words = unquoted_words(options);
  std::vector<std::string> settings;
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string& option = words[i];
    if (option == "--images") settings.emplace_back(kImagesSetting);
    if (i + 1 == words.size()) break;
    if (option != "--set" && option != "--command" && option != "--level") continue;
    std::string value = words[++i];
    if (option == "--set") {
      settings.push_back(std::move(value));
    } else if (option == "--command") {
      settings.insert(settings.end(), {"command=" + value, "directory=."});
    } else {
      settings.push_back("options.supervision.level=" + ascii_upper(value));
    }
  }
  return settings;
}

bool is_existing_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

}  // namespace

ScenarioOrigin origin_of(const Selection& selection) {
  const Scenario& scenario = selection.scenario;
  if (!subject_of(scenario).is_users_code) return {};
  ScenarioOrigin origin{.settings = settings_in(selection.options),
                        .hash = hash_of_scenario(scenario)};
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
