#include "tools/cli/compose/files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "sim/compose/project.h"
#include "sim/compose/scenario_text.h"
#include "sim/compose/translation.h"
#include "sim/core/join.h"
#include "sim/driver/load/calm_trial.h"
#include "sim/driver/load/named_programs.h"
#include "sim/history/printable.h"
#include "sim/image/fetch.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/text/unknown_protocol.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/common/scenario_source.h"

namespace seedbed {
namespace {

void print_compose_warnings(const compose_file::Warnings& warnings, const Context& context) {
  for (const compose_file::Warning& warning : warnings)
    fmt::print(stderr, "{}: warning: {}\n", context.program.name, printable(warning.line));
}

struct ComposeTranslation {
  compose_file::Project project;
  compose_file::ScenarioText text;
};

// The scenario's paths count from the folder of the first file.
ComposeTranslation translate_compose_files(
    const std::vector<std::filesystem::path>& files, const Context& context, TypedSettings settings,
    const Variables& made_up_secrets = {},
    compose_file::SecretValues values = compose_file::SecretValues::kMadeUp) {
  const auto servers = std::ranges::find(context.protocols, "servers", &ProtocolSpec::name);
  if (servers == context.protocols.end())
    throw UnknownProtocol({.name = "servers", .place = files.front().native()}, {});
  const compose_file::Project project =
      compose_file::read_project_for_run(files, variables_of_process(), made_up_secrets, values);
  const bool is_first_reading = values == compose_file::SecretValues::kMadeUp;
  if (is_first_reading) print_compose_warnings(project.warnings, context);
  compose_file::Warnings warnings;
  const compose_file::Tree fields = compose_file::translate(
      project, std::filesystem::absolute(files.front()).parent_path(), warnings, settings,
      {.prefers_images = std::ranges::count(settings, kImagesSetting) > 0,
       .has_engine = container::has_engine});
  if (is_first_reading) print_compose_warnings(warnings, context);
  return {project, {fields, *servers}};
}

// `sentence` has a place for the names.
void print_about_variables(const Variables& variables, std::string_view sentence,
                           const Context& context) {
  std::vector<std::string> names;
  for (const auto& [name, value] : variables) names.push_back(name);
  if (names.empty()) return;
  fmt::print(stderr, "{}: {}\n", context.program.name,
             fmt::format(fmt::runtime(sentence), printable(join_with(names, ", "))));
}

void print_notes_on_secrets(const ComposeTranslation& read, const Context& context) {
  if (read.project.lacks_env_file)
    context.driver().warn(
        "an env file is absent, so Seedbed uses a reproducer's made-up secrets instead");
  print_about_variables(
      read.project.made_up_secrets,
      "note: the programs get made-up values for the secrets in {}. If one must match a "
      "file, name it in `x-seedbed: {{secrets: {{keep: [NAME]}}}}`",
      context);
  print_about_variables(
      read.project.hidden_values,
      "note: git does not track the values of {}, so reproducers only name these variables. To "
      "store one, name it in `x-seedbed: {{secrets: {{public: [NAME]}}}}`",
      context);
  Variables stored = read.project.exposed_values;
  std::erase_if(stored, [&](const auto& one) {
    return read.text.text().find(one.second) == std::string::npos;
  });
  print_about_variables(
      stored,
      "warning: reproducers will hold the values of {}, because Seedbed itself needs them, for "
      "example as a path or the name of an image. If that is fine, name them in "
      "`x-seedbed: {{secrets: {{public: [NAME]}}}}`",
      context);
}

LoadedScenario load_translation(const compose_file::ScenarioText& translation,
                                const ScenarioFile& file, const Context& context,
                                TypedSettings settings) {
  std::vector<std::string> optional_faults;
  const auto load = [&](auto text, auto place) {
    return load_scenario_text(text, file, place, context, settings, optional_faults);
  };
  return {translation.parse_with(context.protocols, load),
          [translation](std::string_view field) { return translation.place_of(field); },
          optional_faults};
}

// Throws ConfigError if the scenario cannot run.
std::string failure_of_translation(const ComposeTranslation& read, const ScenarioFile& file,
                                   const Context& context, TypedSettings settings) {
  Scenario scenario = load_translation(read.text, file, context, settings).scenario;
  std::vector<std::string> changes(settings.begin(), settings.end());
  std::erase_if(changes, is_applied_by_loading);
  changes.emplace_back("options.show_stderr=false");
  locate_programs(scenario.data, file.path.parent_path());
  set_fields(scenario, changes);
  if (const std::optional<Objection> missing = missing_for_servers(scenario))
    throw ConfigError(fmt::format("{}: {}", read.text.place_of(missing->field), missing->what));
  return failure_without_faults(scenario);
}

// Only a run can tell whether the programs work with made-up secrets.
ComposeTranslation translate_with_working_secrets(const ScenarioFile& file, const Context& context,
                                                  TypedSettings settings, const Variables& stored) {
  ComposeTranslation made_up = translate_compose_files({file.path}, context, settings, stored);
  const Variables& values = made_up.project.made_up_secrets;
  // A reproducer's own values were tried when it was recorded.
  if (std::ranges::includes(stored, values)) return made_up;
  const std::string failure = failure_of_translation(made_up, file, context, settings);
  if (failure.empty()) return made_up;
  ComposeTranslation real = translate_compose_files({file.path}, context, settings, stored,
                                                    compose_file::SecretValues::kReal);
  if (failure_of_translation(real, file, context, settings) == failure) return made_up;
  print_about_variables(values,
                        "note: the programs fail with made-up values for {}, so they get the real "
                        "ones, which no reproducer holds",
                        context);
  return real;
}

Json json_of_mount(const compose_file::Mount& mount) {
  if (mount.key != "volumes") {
    return {{"target", mount.target}, {"file", mount.source.empty() ? Json() : Json(mount.source)}};
  }
  return {{"type", mount.type},
          {"source", mount.source},
          {"target", mount.target},
          {"read_only", mount.is_read_only}};
}

// The fields have the names of `docker compose config --format json`, except for `aliases`.
Json json_of_service(const compose_file::Service& service) {
  const auto words = [](const std::optional<compose_file::Words>& given) {
    return given ? Json(*given) : Json();
  };
  Json json{{"image", service.image},
            {"build", {{"context", service.build_context}}},
            {"entrypoint", words(service.entrypoint)},
            {"command", words(service.command)},
            {"environment", service.environment},
            {"working_dir", service.keys["working_dir"].text()},
            {"user", service.keys["user"].text()},
            {"healthcheck", {{"test", service.health_test}}},
            {"restart", service.restart},
            {"scale", service.replicas},
            {"networks", service.networks},
            {"aliases", service.aliases},
            {"depends_on", Json::object()}};
  for (const compose_file::Dependency& dependency : service.depends_on)
    json["depends_on"][dependency.service]["condition"] = dependency.condition;
  for (const char* const key : {"volumes", "secrets", "configs"}) json[key] = Json::array();
  for (const compose_file::Mount& mount : service.mounts)
    json[mount.key].push_back(json_of_mount(mount));
  return json;
}

}  // namespace

LoadedScenario load_compose_scenario(const ScenarioFile& file, const Context& context,
                                     TypedSettings settings, const Variables& made_up_secrets) {
  const ComposeTranslation read =
      translate_with_working_secrets(file, context, settings, made_up_secrets);
  print_notes_on_secrets(read, context);
  LoadedScenario loaded = load_translation(read.text, file, context, settings);
  loaded.lacks_env_file = read.project.lacks_env_file;
  return loaded;
}

int print_compose_project(const ComposeArguments& arguments, const Context& context) {
  const std::vector<std::filesystem::path> files(arguments.files.begin(), arguments.files.end());
  if (arguments.json) {
    const compose_file::Project project = compose_file::read_project(files, variables_of_process());
    print_compose_warnings(project.warnings, context);
    Json json;
    for (const compose_file::Service& service : project.services)
      json["services"][service.name] = json_of_service(service);
    print_file_content(dump(json));  // with the real secrets, as Docker prints them
  } else {
    const std::vector<std::string> settings(arguments.images ? 1 : 0, kImagesSetting);
    const ComposeTranslation read = translate_compose_files(files, context, settings);
    print_notes_on_secrets(read, context);
    const compose_file::ScenarioText& scenario = read.text;
    load_translation(scenario, {.name = arguments.files.front(), .path = files.front()}, context,
                     {});
    fmt::print("{}", scenario.text());
  }
  return kExitExpected;
}

}  // namespace seedbed
