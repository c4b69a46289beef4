#include "tools/cli/common/scenario_source.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "sim/compose/host_databases.h"
#include "sim/compose/translation.h"
#include "sim/history/printable.h"
#include "sim/run/field_place.h"
#include "sim/run/text/unknown_protocol.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed {
namespace {

void print_compose_warnings(const compose_file::Warnings& warnings, const Context& context) {
  for (const std::string& warning : warnings)
    fmt::print(stderr, "{}: warning: {}\n", context.program.name, printable(warning));
}

}  // namespace

LoadedScenario load_scenario_file(const ScenarioFile& file, const std::string& place,
                                  const Context& context) {
  if (compose_file::is_compose_file(file.path)) {
    const compose_file::ScenarioText text = translate_compose_files({file.path}, context);
    return {text.parse(file.name, context.protocols),
            [text](std::string_view field) { return text.place_of(field); }};
  }
  const std::string text = plain_text(read_file(file.path));
  LoadedScenario loaded{
      parse_unvalidated_scenario(text, file.name, place, context.protocols),
      [text, place](std::string_view field) { return place_of_field(text, place, field); }};
  const size_t line = std::stoul(place_of_field(text, "", "options").substr(1));  // ":LINE:COLUMN"
  compose_file::add_host_databases(loaded.scenario, absolute(file.path).parent_path(),
                                   {std::make_shared<const std::string>(place), line});
  finish_scenario(loaded.scenario, text, place);
  return loaded;
}

compose_file::Project read_compose_project(const std::vector<std::filesystem::path>& files,
                                           const Context& context) {
  std::vector<std::string> assignments;
  for (char** variable = environ; *variable != nullptr; ++variable)
    assignments.emplace_back(*variable);
  Variables environment;
  apply_changes(assignments, environment);
  compose_file::Project project = compose_file::read_project(files, environment);
  print_compose_warnings(project.warnings, context);
  return project;
}

compose_file::ScenarioText translate_compose_files(const std::vector<std::filesystem::path>& files,
                                                   const Context& context) {
  const auto servers = std::ranges::find(context.protocols, "servers", &ProtocolSpec::name);
  if (servers == context.protocols.end())
    throw UnknownProtocol({.name = "servers", .place = files.front().native()}, {});
  const compose_file::Project project = read_compose_project(files, context);
  compose_file::Warnings warnings;
  const compose_file::Tree fields = compose_file::translate(
      project, std::filesystem::absolute(files.front()).parent_path(), warnings);
  print_compose_warnings(warnings, context);
  return {fields, *servers};
}

}  // namespace seedbed
