#include "tools/cli/common/selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "sim/child/command.h"
#include "sim/child/secrets/secrets.h"
#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/load/named_secrets.h"
#include "sim/driver/load/program_files.h"
#include "sim/explore/campaign/detection.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/drawn_settings.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/common/scenario_source.h"
#include "tools/cli/common/verb.h"

namespace seedbed {

void SelectionArguments::add_to(CLI::App& verb) {
  verb.add_option("--set", settings,
                  "Change a field of the scenario, as in workload.operations=50; may be repeated "
                  "(seedbed list options)")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
  verb.add_option("--mutant", mutant, "Switch on a planted bug (seedbed list mutants)")
      ->type_name("NAME");
  verb.add_option("--command", command, "Run this program, written in any language, as each server")
      ->type_name("PROGRAM");
  verb.add_option("--level", level,
                  "The supervision mode of programs: supervised (intercept their system calls), "
                  "unmodified (do not), or auto (supervise unless they use Seedbed's node library) "
                  "[the scenario's, or auto]")
      ->type_name("LEVEL");
  verb.add_flag(
      "--images", images,
      "Run the services of a Compose file in their images, which Docker or Podman supplies");
  verb.add_flag("--real-time", real_time,
                "Run the program in real time. Such a run cannot be reproduced");
  verb.add_option("--scenarios", directory, "Look up the names of scenarios only in DIR")
      ->type_name("DIR");
}

void SelectionArguments::add_clients_only_to(CLI::App& verb) {
  verb.add_flag("--clients-only", clients_only,
                "Use only the checks that judge what clients saw (seedbed list checks)");
}

namespace {

void reduce_to_client_checks(Selection& selection) {
  keep_client_checks(selection.scenario);
  selection.options += " --clients-only";
  if (checks_asked(selection.scenario).empty()) {
    throw ConfigError(
        fmt::format("{}: no check of it goes by what clients see", selection.scenario.name));
  }
}

// Prints warnings about doubtful settings to stderr. The run continues.
void warn_of_doubts(const Scenario& scenario, const SelectionArguments& arguments,
                    const LoadedScenario& loaded, const Context& context) {
  for (const Doubt& doubt : doubts_about(scenario)) {
    const std::string name = doubt.field.substr(0, doubt.field.find('['));
    const bool typed =
        std::any_of(arguments.settings.begin(), arguments.settings.end(),
                    [&](const std::string& setting) { return setting.starts_with(name); });
    fmt::print(stderr, "{}: warning: {}: {}\n", context.program.name,
               typed ? "--set" : loaded.place_of(doubt.field), doubt.what);
  }
}

// A command from a scenario file runs in that file's folder; --command runs in the current one.
void locate_command(const SelectionArguments& arguments, const std::filesystem::path& file,
                    Selection& selection) {
  run::Scenario& data = selection.scenario.data;
  locate_programs(data, file.parent_path());
  if (arguments.command) {
    data.set_command(*arguments.command);
    data.clear_directory();
    selection.options += " --command " + shell_word(*arguments.command);
    if (data.command().empty()) throw ConfigError("--command is empty: name a program");
    validate(selection.scenario, "--command");
  }
  if (arguments.real_time) {
    data.set_real_time(true);
    selection.options += " --real-time";
  }
}

void draw_settings_of_templates(Scenario& scenario, const LoadedScenario& loaded) {
  imply_settings(scenario, Templates::kRead);
  if (const std::optional<Objection> unused = objection_to_settings(scenario))
    throw ConfigError(fmt::format("{}: {}", loaded.place_of(unused->field), unused->what));
}

void choose_level(const SelectionArguments& arguments, Selection& selection) {
  if (!arguments.level) return;
  std::string level = *arguments.level;
  if (level != "auto" && level != "supervised" && level != "unmodified")
    throw ConfigError(fmt::format("--level {}: expected auto, supervised or unmodified", level));
  if (!subject_of(selection.scenario).is_users_code)
    throw ConfigError("--level is for programs: name one with --command");
  if (selection.scenario.data.real_time())
    throw ConfigError("--level and --real-time do not go together: real time is a level");
  selection.options += " --level " + level;
  set_field(selection.scenario, "options.supervision.level=" + ascii_upper(level));
}

void require_runnable(const run::Scenario& data, const SelectionArguments& arguments,
                      const LoadedScenario& loaded) {
  if (!names_programs(data) && data.real_time())
    throw ConfigError("real time is for programs: name one with --command");
  for (const auto& [field, command] : commands_of(data)) {
    if (field != "command") continue;
    const std::string complaint =
        complaint_about({.line = command.line, .directory = command.directory});
    if (complaint.empty()) continue;
    throw ConfigError(
        fmt::format("{}: {}", arguments.command ? "--command" : loaded.place_of(field), complaint));
  }
  if (const std::optional<Objection> missing = missing_for_roles(data)) {
    throw ConfigError(fmt::format("{}: {}", loaded.place_of(missing->field), missing->what));
  }
}

}  // namespace

Selection select(const Context& context, const SelectionArguments& typed,
                 const std::string& wanted) {
  // A shell may have put the values of secrets there.
  SelectionArguments arguments = typed;
  if (arguments.command) arguments.command = concealed(*arguments.command);
  for (std::string& setting : arguments.settings) setting = concealed(setting);
  if (arguments.images) arguments.settings.emplace_back(kImagesSetting);
  const ScenarioFile file = context.scenario_files(arguments.directory).find(wanted);
  const std::string place =
      file.path.lexically_normal().lexically_proximate(std::filesystem::current_path()).string();
  const LoadedScenario loaded =
      load_scenario_file(file, place, context, arguments.settings, arguments.made_up_secrets);
  Selection selection{.scenario = loaded.scenario,
                      .optional_faults = loaded.optional_faults,
                      .lacks_env_file = loaded.lacks_env_file};
  selection.file = file.path.string();
  selection.settings = arguments.settings;
  const std::string& where = file.found_from_everywhere ? file.name : file.path.string();
  selection.program = shell_word(context.command());
  selection.where = shell_word(where);
  if (arguments.mutant) {
    set_mutant(selection.scenario, *arguments.mutant);
    selection.options = " --mutant " + shell_word(*arguments.mutant);
  }
  locate_command(arguments, place, selection);
  choose_level(arguments, selection);
  std::vector<std::string> unapplied = arguments.settings;
  std::erase_if(unapplied, is_applied_by_loading);
  set_fields(selection.scenario, unapplied);
  for (const std::string& setting : arguments.settings) {
    if (!selection.changes.empty()) selection.changes += ' ';
    selection.changes += setting == kImagesSetting ? "--images" : "--set " + shell_word(setting);
  }
  if (!selection.changes.empty()) selection.options += ' ' + selection.changes;
  if (arguments.clients_only) reduce_to_client_checks(selection);
  selection.arguments = selection.where + selection.options;
  if (!subject_of(selection.scenario).has_own_io) {
    require_runnable(selection.scenario.data, arguments, loaded);
  } else if (const std::optional<Objection> missing = missing_for_servers(selection.scenario)) {
    throw ConfigError(fmt::format("{}: {}", loaded.place_of(missing->field), missing->what));
  }
  draw_settings_of_templates(selection.scenario, loaded);
  excuse_default_faults(selection.scenario, selection.optional_faults);
  note_obstacle(selection.scenario);
  require_secrets(selection.scenario);
  if (!names_of_secrets().empty()) treat_as_public(to_text(selection.scenario));
  warn_of_doubts(selection.scenario, arguments, loaded, context);
  return selection;
}

std::string Selection::reproduce(uint64_t seed) const {
  return fmt::format("{} run {} --seed {}", program, arguments, seed_text(seed));
}

std::string Selection::reproduce_twice(uint64_t seed) const {
  return fmt::format("{} run {} --seed {} --twice", program, arguments, seed_text(seed));
}

std::string seed_text(uint64_t seed) { return fmt::format("{}", seed); }

}  // namespace seedbed
