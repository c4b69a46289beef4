#include "tools/cli/common/scenario_origin.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/child/secrets/secrets.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/explore/replay/manifest.h"
#include "sim/explore/replay/recorded_rules.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"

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
  for (size_t i = 0; i + 1 < words.size(); ++i) {
    const std::string& option = words[i];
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

Scenario load_origin(const Reproducer& reproducer, const Context& context) {
  const ScenarioOrigin& origin = reproducer.origin;
  SelectionArguments arguments;
  arguments.settings = origin.settings;
  const std::string& name = reproducer.scenario.name;
  Scenario scenario = select(context, arguments, origin.by_name ? name : origin.file).scenario;
  scenario.name = name;
  copy_rules(reproducer.scenario, scenario);
  return scenario;
}

std::vector<std::string> command_lines(const Scenario& scenario) {
  std::vector<std::string> lines;
  for (const NamedCommand& named : commands_of(scenario.data)) lines.push_back(named.command.line);
  return lines;
}

// The secrets that were made up for the recorded run, and that this machine does not have. Call it
// after load_origin(), which reads the env files.
std::set<std::string> absent_secrets(const Reproducer& reproducer) {
  std::string references;
  for (const std::string& variable : supervision_texts(reproducer.scenario, "made_up_secret"))
    references += reference_to_secret(variable.substr(0, variable.find('=')));
  return missing_secrets(references);
}

// Nothing if the scenario needs such secrets.
std::optional<Scenario> load_if_complete(const Reproducer& reproducer, const Context& context) {
  try {
    Scenario present = load_origin(reproducer, context);
    if (absent_secrets(reproducer).empty()) return present;
  } catch (const ConfigError&) {
    if (absent_secrets(reproducer).empty()) throw;
  }
  return std::nullopt;
}

}  // namespace

void note_origin(Reproducer& reproducer, const Selection& selection) {
  const Scenario& scenario = selection.scenario;
  if (!subject_of(scenario).is_users_code) return;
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
  reproducer.origin = std::move(origin);
}

std::optional<Scenario> present_scenario(const Reproducer& reproducer, const Context& context) {
  const ScenarioOrigin& origin = reproducer.origin;
  if (origin.hash == 0 || !(origin.by_name || is_existing_file(origin.file))) return std::nullopt;
  return load_if_complete(reproducer, context);
}

std::string remark_on_scenario(const Reproducer& reproducer, const Context& context) {
  const ScenarioOrigin& origin = reproducer.origin;
  const std::string& name = origin.by_name ? reproducer.scenario.name : origin.file;
  if (name.empty()) return "";
  if (!origin.by_name && !is_existing_file(origin.file)) {
    if (origin.hash == 0) return "";
    return fmt::format("the scenario {} is gone, so the recorded one was run", name);
  }
  try {
    const std::optional<Scenario> loaded = load_if_complete(reproducer, context);
    if (!loaded) {
      return fmt::format("{} needs {}, which this machine lacks, so the recorded scenario was run",
                         name, join_with(absent_secrets(reproducer), ", "));
    }
    const Scenario& present = *loaded;
    if (origin.hash == 0 && command_lines(present) != command_lines(reproducer.scenario)) {
      return fmt::format(
          "the scenario {} has changed, or options replaced its commands; this older reproducer "
          "does not say which, so the recorded commands were run. Record it again",
          name);
    }
    if (origin.hash == 0 || origin.hash == hash_of_scenario(present)) return "";
  } catch (const ConfigError&) {
    if (origin.hash == 0) return "";  // it may need options that the reproducer does not have
  }
  return fmt::format("the scenario {} has changed; `regress` runs the present one", name);
}

}  // namespace seedbed
