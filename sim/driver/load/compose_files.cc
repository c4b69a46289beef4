#include "sim/driver/load/compose_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/join.h"
#include "sim/driver/load/calm_trial.h"
#include "sim/driver/load/completion.h"
#include "sim/driver/load/example_requests.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/load/readers.h"
#include "sim/os/image/fetch.h"
#include "sim/os/process/variables.h"
#include "sim/programs/compose/project.h"
#include "sim/programs/compose/scenario_text.h"
#include "sim/programs/compose/translation.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/files/http_text.h"
#include "sim/run/text/unknown_protocol.h"

namespace seedbed {
namespace {

using compose_file::SecretValues;

struct ComposeDraft {
  compose_file::Project project;
  Draft draft;
};

// The scenario's paths count from the folder of the first file.
ComposeDraft read_compose_files(const std::vector<std::filesystem::path>& files,
                                const std::string& name, const LoadRequest& request,
                                const DriverContext& context, SecretValues values) {
  const auto servers = std::ranges::find(context.protocols, "servers", &ProtocolSpec::name);
  if (servers == context.protocols.end())
    throw UnknownProtocol({.name = "servers", .place = files.front().native()}, {});
  const auto warn_at_first_reading = [&](const compose_file::Warnings& warnings) {
    if (values != SecretValues::kMadeUp) return;
    for (const compose_file::Warning& warning : warnings) context.warn(warning.line);
  };
  compose_file::Project project = compose_file::read_project_for_run(
      files, variables_of_process(), request.made_up_secrets, values);
  warn_at_first_reading(project.warnings);
  const std::filesystem::path folder = std::filesystem::absolute(files.front()).parent_path();
  compose_file::Warnings warnings;
  compose_file::Translation translation = compose_file::translate(
      project, folder, warnings,
      {.prefers_images = request.images, .has_engine = container::has_engine});
  warn_at_first_reading(warnings);

  const compose_file::ScenarioText text(translation.fields, *servers);
  Draft draft = read_translation(text, name, context);
  draft.source = Draft::Source::kCompose;
  draft.folder = folder;
  draft.compose = {.start_periods_ms = translation.start_periods_ms,
                   .outside_hosts = std::move(translation.outside_hosts),
                   .has_only_tests = translation.has_only_tests,
                   .lacks_env_file = project.lacks_env_file,
                   .ports = std::move(translation.ports),
                   .written = project.written};
  return {.project = std::move(project), .draft = std::move(draft)};
}

std::string names_of_variables(const Variables& variables) {
  std::vector<std::string> names;
  for (const auto& [name, value] : variables) names.push_back(name);
  return join_with(names, ", ");
}

void give_notes_on_secrets(const compose_file::Project& project, const DriverContext& context) {
  if (project.lacks_env_file)
    context.warn("an env file is absent, so Seedbed uses a reproducer's made-up secrets instead");
  if (!project.made_up_secrets.empty()) {
    context.note(
        fmt::format("the programs get made-up values for the secrets in {}. If one must match a "
                    "file, name it in `x-seedbed: {{secrets: {{keep: [NAME]}}}}`",
                    names_of_variables(project.made_up_secrets)));
  }
  if (!project.hidden_values.empty()) {
    context.note(fmt::format(
        "git does not track the values of {}, so reproducers only name these variables. To "
        "store one, name it in `x-seedbed: {{secrets: {{public: [NAME]}}}}`",
        names_of_variables(project.hidden_values)));
  }
}

// Empty if the run without faults passes. Also empty if the scenario cannot run, because the later
// stages of the loader report that.
std::string failure_of_draft(const Draft& draft, LoadRequest request) try {
  request.settings.emplace_back("options.show_stderr=false");
  record_requests(draft, request);
  const Scenario scenario = complete_draft(draft, request).scenario;
  return missing_for_servers(scenario) ? "" : failure_without_faults(scenario);
} catch (const ConfigError&) {
  return "";
}

// Only a run can tell whether the programs work with made-up secrets.
ComposeDraft read_with_working_secrets(const ScenarioFile& file, const LoadRequest& request,
                                       const DriverContext& context) {
  ComposeDraft made_up =
      read_compose_files({file.path}, file.name, request, context, SecretValues::kMadeUp);
  const Variables& values = made_up.project.made_up_secrets;
  // A reproducer's own values were tried when it was recorded.
  if (std::ranges::includes(request.made_up_secrets, values)) return made_up;
  const std::string failure = failure_of_draft(made_up.draft, request);
  if (failure.empty()) return made_up;
  ComposeDraft real =
      read_compose_files({file.path}, file.name, request, context, SecretValues::kReal);
  if (failure_of_draft(real.draft, request) == failure) return made_up;
  context.note(
      fmt::format("the programs fail with made-up values for {}, so they get the real ones, which "
                  "no reproducer holds",
                  names_of_variables(values)));
  return real;
}

}  // namespace

Draft read_translation(const compose_file::ScenarioText& translation, const std::string& name,
                       const DriverContext& context) {
  Draft draft;
  draft.scenario = translation.parse(name, context.protocols, &draft.stated);
  draft.place_of = [translation](std::string_view field) {
    return translation.place_of(field).text();
  };
  draft.place_of_options = translation.place_of("options");
  return draft;
}

Draft read_compose_file(const ScenarioFile& file, const LoadRequest& request,
                        const DriverContext& context) {
  ComposeDraft read = read_with_working_secrets(file, request, context);
  give_notes_on_secrets(read.project, context);
  return std::move(read.draft);
}

Scenario equivalent_scenario(const std::vector<std::filesystem::path>& files,
                             const LoadRequest& request, const DriverContext& context) {
  ComposeDraft read =
      read_compose_files(files, files.front(), request, context, SecretValues::kMadeUp);
  give_notes_on_secrets(read.project, context);
  record_requests(read.draft, request);
  complete_draft(read.draft, request);  // refuses an invalid scenario
  // The requests themselves are printed, because a scenario does not know the published ports.
  const bool has_only_examples = add_example_requests(read.draft, {});
  add_defaults_of_source(read.draft);
  if (has_only_examples) read.draft.scenario.data.clear_faults();
  return std::move(read.draft.scenario);
}

std::string requests_as_http_file(const Scenario& scenario, const DriverContext& context) {
  const examples::Examples* const found = examples::examples_of(scenario);
  if (found == nullptr || found->from_tests())
    throw ConfigError("--requests needs files of requests in `x-seedbed: {requests: FILE}`");
  for (const std::string& sentence : found->left_out()) context.warn(sentence);
  return examples::as_http_file(*found);
}

}  // namespace seedbed
