#include "tools/cli/compose/files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "sim/compose/project.h"
#include "sim/compose/scenario_text.h"
#include "sim/compose/translation.h"
#include "sim/core/join.h"
#include "sim/history/printable.h"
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

// Reads Compose files with the variables of this process, and made-up secrets.
compose_file::Project read_compose_project(const std::vector<std::filesystem::path>& files,
                                           const Context& context,
                                           const Variables& made_up_secrets) {
  compose_file::Project project =
      compose_file::read_project_for_run(files, variables_of_process(), made_up_secrets);
  print_compose_warnings(project.warnings, context);
  if (project.lacks_env_file)
    context.driver().warn(
        "an env file is absent, so Seedbed uses a reproducer's made-up secrets instead");
  std::vector<std::string> names;
  for (const auto& [name, value] : project.made_up_secrets) names.push_back(name);
  if (names.empty()) return project;
  fmt::print(stderr,
             "{}: note: the programs get made-up values for the secrets in {}. If one must match a "
             "file, name it in `x-seedbed: {{secrets: {{keep: [NAME]}}}}`\n",
             context.program.name, printable(join_with(names, ", ")));
  return project;
}

struct ComposeTranslation {
  compose_file::Project project;
  compose_file::ScenarioText text;
};

// The scenario's paths count from the folder of the first file.
ComposeTranslation translate_compose_files(const std::vector<std::filesystem::path>& files,
                                           const Context& context, TypedSettings settings = {},
                                           const Variables& made_up_secrets = {}) {
  const auto servers = std::ranges::find(context.protocols, "servers", &ProtocolSpec::name);
  if (servers == context.protocols.end())
    throw UnknownProtocol({.name = "servers", .place = files.front().native()}, {});
  const compose_file::Project project = read_compose_project(files, context, made_up_secrets);
  compose_file::Warnings warnings;
  const compose_file::Tree fields = compose_file::translate(
      project, std::filesystem::absolute(files.front()).parent_path(), warnings, settings);
  print_compose_warnings(warnings, context);
  return {project, {fields, *servers}};
}

Scenario load_translation(const compose_file::ScenarioText& translation, const ScenarioFile& file,
                          const Context& context, TypedSettings settings) {
  return translation.parse_with(context.protocols, [&](auto text, auto place) {
    return load_scenario_text(text, file, place, context, settings);
  });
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
      translate_compose_files({file.path}, context, settings, made_up_secrets);
  return {load_translation(read.text, file, context, settings),
          [text = read.text](std::string_view field) { return text.place_of(field); },
          compose_file::default_faults_of(read.project), read.project.lacks_env_file};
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
    const compose_file::ScenarioText scenario = translate_compose_files(files, context).text;
    load_translation(scenario, {.name = arguments.files.front(), .path = files.front()}, context,
                     {});
    fmt::print("{}", scenario.text());
  }
  return kExitExpected;
}

}  // namespace seedbed
