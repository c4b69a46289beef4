#include "tools/cli/common/selection.h"

#include <fmt/format.h>

#include <utility>

#include "sim/driver/load/program_files.h"
#include "sim/os/process/command.h"
#include "sim/os/secrets/secrets.h"
#include "tools/cli/common/secret_arguments.h"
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

// A shell may have put secrets into the arguments, and a command that Seedbed has printed has
// references to them.
LoadRequest request_with_secrets(LoadRequest request) {
  if (request.command) {
    request.command = with_secrets_kept_whole(*request.command);
    const std::vector<std::string> words = words_of({.line = *request.command, .directory = ""});
    if (!words.empty()) name_secret_arguments({words.begin() + 1, words.end()});
  }
  for (std::string& setting : request.settings) setting = setting_with_secrets(setting);
  return request;
}

std::string changes_text(const LoadRequest& request) {
  std::string text;
  for (const std::string& setting : request.settings)
    text += " --set " + shell_word(concealed(setting));
  if (request.images) text += " --images";
  return text;
}

std::string options_text(const LoadRequest& request) {
  std::string text;
  if (request.mutant) text += " --mutant " + shell_word(*request.mutant);
  if (request.command) text += " --command " + shell_word(concealed(*request.command));
  if (request.real_time) text += " --real-time";
  if (request.level) text += " --level " + *request.level;
  return text + changes_text(request) + (request.clients_only ? " --clients-only" : "");
}

}  // namespace

Selection select(const Context& context, const SelectionArguments& arguments,
                 const std::string& wanted) {
  const LoadRequest request = request_with_secrets(arguments);
  const ScenarioFile file = context.scenario_files(arguments.directory).find(wanted);
  const DriverContext driver = context.driver();
  const auto draft = std::make_shared<const Draft>(read_draft(file, request, driver));
  LoadedScenario loaded = load_draft(*draft, request);
  warn_of_doubts(loaded.scenario, *draft, request, driver);
  note_real_files(loaded.scenario, driver);
  const std::string where = shell_word(file.found_from_everywhere ? file.name : file.path.string());
  return {.scenario = std::move(loaded.scenario),
          .program = shell_word(context.command()),
          .arguments = where + options_text(request),
          .changes = changes_text(request).erase(0, 1),
          .where = where,
          .options = options_text(request),
          .file = file.path.string(),
          .optional_faults = std::move(loaded.optional_faults),
          .lacks_env_file = loaded.lacks_env_file,
          .request = request,
          .draft = draft};
}

std::string Selection::reproduce(uint64_t seed) const {
  return fmt::format("{} run {} --seed {}", program, arguments, seed_text(seed));
}

std::string Selection::reproduce_twice(uint64_t seed) const {
  return fmt::format("{} run {} --seed {} --twice", program, arguments, seed_text(seed));
}

std::string seed_text(uint64_t seed) { return fmt::format("{}", seed); }

}  // namespace seedbed
