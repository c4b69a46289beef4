#include "sim/driver/load/loader.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/load/completion.h"
#include "sim/driver/load/example_requests.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/load/named_secrets.h"
#include "sim/driver/load/program_files.h"
#include "sim/driver/load/readers.h"
#include "sim/driver/load/settings.h"
#include "sim/driver/load/written_digest.h"
#include "sim/explore/campaign/detection.h"
#include "sim/os/process/command.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/compose/project.h"
#include "sim/run/assignment.h"
#include "sim/run/draw.h"
#include "sim/run/field_place.h"
#include "sim/run/gaps/futile_faults.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/drawn_settings.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/stored/retired_fields.h"
#include "sim/run/text/text_blocks.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed {
namespace {

// How stored settings spell --images.
constexpr const char* kStoredImagesSetting = "x-seedbed.images=true";

constexpr std::string_view kExecDraft = R"(
  description: "a command under seedbed exec"
  protocol: "servers"
  command: "true"
  role { name: "command" })";

std::string setting_of_level(const std::string& level) {
  return "options.supervision.level=" + ascii_upper(level);
}

void apply_level(const std::string& level, const LoadRequest& request, Scenario& scenario) {
  if (level != "auto" && level != "supervised" && level != "unmodified")
    throw ConfigError(fmt::format("--level {}: expected auto, supervised or unmodified", level));
  const bool has_programs = request.command || subject_of(scenario).is_users_code;
  if (!has_programs || !subject_of(scenario).has_processes)
    throw ConfigError("--level is for programs: name one with --command");
  if (request.real_time || scenario.data.real_time())
    throw ConfigError("--level and --real-time do not go together: real time is a level");
  assign(scenario, split_assignment(setting_of_level(level)));
}

// A command from a file runs in that file's folder; --command runs in the current one.
void adjust(Draft& draft, const LoadRequest& request, const Adjustments& adjustments) {
  run::Scenario& data = draft.scenario.data;
  locate_programs(data, draft.folder);
  if (request.command) {
    if (request.command->empty()) throw ConfigError("--command is empty: name a program");
    data.set_command(*request.command);
    data.clear_directory();
  }
  if (request.real_time) data.set_real_time(true);
  if (!request.command && request.settings.empty()) return;
  // An adjustment may address an implied draw or setting, or change the placeholders of a command.
  imply_draws(draft.scenario, draft.place_of(""));
  assign_settings(draft.scenario, adjustments.settings);
  imply_draws(draft.scenario, "--set");
  for (const std::string& setting : request.settings) stop_drawing(data, split_assignment(setting));
}

// A mistake is placed at the option that sets its field. Otherwise it is the file's, if the file is
// invalid without any option too, or else that of all options.
void validate_changed(const Scenario& scenario, const Draft& written, const LoadRequest& request) {
  validate(scenario, [&](std::string_view field) -> std::string {
    if (const std::string* setting = setting_of_field(request.settings, field))
      return "--set " + *setting;
    if (request.command && field == "command") return "--command";
    complete_draft(written, {});  // throws the file's own mistake
    return request.settings.empty() ? "--command"
                                    : "--set " + join_with(request.settings, " --set ");
  });
}

void require_programs(const Scenario& scenario, const Draft& draft, const LoadRequest& request) {
  const auto refuse = [&](const std::optional<Objection>& missing) {
    if (missing)
      throw ConfigError(fmt::format("{}: {}", draft.place_of(missing->field), missing->what));
  };
  if (subject_of(scenario).has_own_io) return refuse(missing_for_servers(scenario));
  const run::Scenario& data = scenario.data;
  if (!names_programs(data) && data.real_time())
    throw ConfigError("real time is for programs: name one with --command");
  for (const auto& [field, command] : commands_of(data)) {
    if (field != "command") continue;
    const std::string complaint =
        complaint_about({.line = command.line, .directory = command.directory});
    if (complaint.empty()) continue;
    throw ConfigError(
        fmt::format("{}: {}", request.command ? "--command" : draft.place_of(field), complaint));
  }
  refuse(missing_for_roles(data));
}

void draw_settings_of_templates(Scenario& scenario, const Draft& draft) {
  imply_settings(scenario, Templates::kRead);
  if (const std::optional<Objection> unused = objection_to_settings(scenario))
    throw ConfigError(fmt::format("{}: {}", draft.place_of(unused->field), unused->what));
}

void reduce_to_client_checks(Scenario& scenario) {
  keep_client_checks(scenario);
  if (checks_asked(scenario).empty())
    throw ConfigError(fmt::format("{}: no check of it goes by what clients see", scenario.name));
}

}  // namespace

Draft read_text(std::string_view text, const std::string& name, const std::string& place,
                const DriverContext& context) {
  add_public_text(text);
  Draft draft;
  draft.scenario = parse_unvalidated_scenario(text, name, place, context.protocols, &draft.stated);
  draft.place_of = [text = std::string(text), place](std::string_view field) {
    return field.empty() ? place : place_of_field(text, place, field);
  };
  draft.place_of_options = {.file = std::make_shared<const std::string>(place),
                            .line = position_of_field(text, "options").line};
  return draft;
}

Draft draft_of_exec(const DriverContext& context) {
  Draft draft = read_text(kExecDraft, "exec", "exec", context);
  draft.source = Draft::Source::kExec;
  draft.place_of = [](std::string_view) { return "exec"; };
  return draft;
}

Draft read_draft(const ScenarioFile& file, const LoadRequest& request,
                 const DriverContext& context) {
  const std::filesystem::path place =
      file.path.lexically_normal().lexically_proximate(std::filesystem::current_path());
  const bool is_compose = compose_file::is_compose_file(file.path);
  if (request.images && !is_compose)
    throw ConfigError(place.string() + ": --images is for Compose files");
  Draft draft = is_compose ? read_compose_file(file, request, context)
                : has_json_suffix(file.path.native())
                    ? read_json_file(file, place, context)
                    : read_text(plain_text(read_file(file.path)), file.name, place, context);
  draft.folder = place.parent_path();
  return draft;
}

LoadedScenario complete_draft(const Draft& draft, const LoadRequest& request) {
  Draft changed = draft;
  changed.scenario = deep_copy(draft.scenario);
  if (request.level) apply_level(*request.level, request, changed.scenario);
  const Adjustments adjustments = apply_settings(changed, request.settings);
  std::vector<std::string> optional_faults = complete(changed, adjustments);
  adjust(changed, request, adjustments);
  drop_retired_fields(*changed.scenario.options);  // a setting may name one
  require_valid_examples(changed);
  if (request.command || !request.settings.empty()) {
    validate_changed(changed.scenario, draft, request);
  } else {
    finish_scenario(changed.scenario, draft.place_of);
  }
  return {.scenario = std::move(changed.scenario),
          .optional_faults = std::move(optional_faults),
          .lacks_env_file = draft.compose.lacks_env_file};
}

LoadedScenario load_draft(const Draft& draft, const LoadRequest& request) {
  record_requests(draft, request);
  LoadedScenario loaded = complete_draft(draft, request);
  Scenario& scenario = loaded.scenario;
  if (request.mutant) set_mutant(scenario, *request.mutant);
  if (request.clients_only) reduce_to_client_checks(scenario);
  require_programs(scenario, draft, request);
  draw_settings_of_templates(scenario, draft);
  excuse_default_faults(scenario, loaded.optional_faults);
  note_obstacle(scenario);
  require_secrets(scenario);
  if (subject_of(scenario).is_users_code) scenario.written = digest_of_written(draft, request);
  return loaded;
}

void warn_of_doubts(const Scenario& scenario, const Draft& draft, const LoadRequest& request,
                    const DriverContext& context) {
  for (const Doubt& doubt : doubts_about(scenario)) {
    const bool is_typed = setting_of_field(request.settings, doubt.field) != nullptr;
    context.warn(
        fmt::format("{}: {}", is_typed ? "--set" : draft.place_of(doubt.field), doubt.what));
  }
  for (const std::string_view field : retired_fields()) {
    const bool is_typed = std::ranges::any_of(request.settings, [&](const std::string& setting) {
      return split_assignment(setting).path == field;
    });
    if (!is_typed && !draft.states(field)) continue;
    context.warn(fmt::format("{}: {} no longer has an effect: remove it",
                             is_typed ? "--set" : draft.place_of(field), field));
  }
  for (const std::string& sentence : left_out_requests(scenario)) context.warn(sentence);
}

LoadedScenario load_scenario(const ScenarioFile& file, const LoadRequest& request,
                             const DriverContext& context) {
  const Draft draft = read_draft(file, request, context);
  LoadedScenario loaded = load_draft(draft, request);
  warn_of_doubts(loaded.scenario, draft, request, context);
  return loaded;
}

std::vector<std::string> stored_settings(const LoadRequest& request) {
  std::vector<std::string> settings;
  if (request.command) settings = {"command=" + *request.command, "directory=."};
  if (request.level) settings.push_back(setting_of_level(*request.level));
  settings.insert(settings.end(), request.settings.begin(), request.settings.end());
  if (request.images) settings.emplace_back(kStoredImagesSetting);
  return settings;
}

LoadRequest request_of_stored_settings(const std::vector<std::string>& settings) {
  LoadRequest request{.settings = settings};
  request.images = std::erase(request.settings, kStoredImagesSetting) > 0;
  return request;
}

}  // namespace seedbed
