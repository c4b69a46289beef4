#include "sim/driver/replay/present_scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

bool can_be_found(const ScenarioOrigin& origin) {
  std::error_code ignored;
  return origin.by_name || std::filesystem::is_regular_file(origin.file, ignored);
}

LoadedScenario load_origin(const Reproducer& reproducer, const DriverContext& context) {
  const ScenarioOrigin& origin = reproducer.origin;
  const std::string& name = reproducer.scenario.name;
  LoadRequest request = request_of_stored_settings(origin.settings);
  request.recorded = &reproducer.scenario;
  request.made_up_secrets = made_up_secrets_of(reproducer.scenario);
  // A private value that this machine lacks must not pass for an unset variable.
  for (const std::string& variable : referenced_secrets(to_text(reproducer.scenario)))
    request.made_up_secrets.try_emplace(variable, reference_to_secret(variable));
  const ScenarioFile file =
      ScenarioFiles(context.scenario_directories).find(origin.by_name ? name : origin.file);
  LoadedScenario present = load_scenario(file, request, context);
  present.scenario.name = name;
  return present;
}

std::vector<std::string> command_lines(const Scenario& scenario) {
  std::vector<std::string> lines;
  for (const NamedCommand& named : commands_of(scenario.data)) lines.push_back(named.command.line);
  return lines;
}

// An env file that is not required may be absent without a trace.
bool has_lost_secrets(const Scenario& recorded, const LoadedScenario& present) {
  const Variables known = made_up_secrets_of(present.scenario);
  return std::ranges::any_of(made_up_secrets_of(recorded), [&](const auto& secret) {
    return !known.contains(secret.first) &&
           !missing_secrets(reference_to_secret(secret.first)).empty();
  });
}

std::string name_in_assignment(const std::string& text) { return text.substr(0, text.find('=')); }

}  // namespace

std::optional<LoadedScenario> present_scenario(const Reproducer& reproducer,
                                               const DriverContext& context) {
  if (reproducer.origin.hash == 0 || !can_be_found(reproducer.origin)) return std::nullopt;
  return load_origin(reproducer, context);
}

std::string remark_on_scenario(const Reproducer& reproducer, const DriverContext& context) {
  const ScenarioOrigin& origin = reproducer.origin;
  const std::string& name = origin.by_name ? reproducer.scenario.name : origin.file;
  if (name.empty() || !reproducer.bundle.empty()) return "";
  if (!can_be_found(origin)) {
    if (origin.hash == 0) return "";
    return fmt::format("the scenario {} is gone, so the recorded one was run", name);
  }
  try {
    LoadedScenario loaded = load_origin(reproducer, context);
    replace_env_file(reproducer.scenario, loaded);
    const Scenario& present = loaded.scenario;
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

Variables made_up_secrets_of(const Scenario& scenario) {
  Variables secrets;
  apply_changes(supervision_texts(scenario, "made_up_secret"), secrets);
  return secrets;
}

std::set<std::string> replace_env_file(const Scenario& recorded, LoadedScenario& present) {
  std::set<std::string> names;
  if (!present.lacks_env_file && !has_lost_secrets(recorded, present)) return names;
  for (run::Role& role : *present.scenario.data.mutable_role()) {
    for (const run::Role& then : recorded.data.role()) {
      if (then.name() != role.name()) continue;
      for (const std::string& variable : then.env()) {
        const std::string name = name_in_assignment(variable);
        if (std::ranges::count(role.env(), name, name_in_assignment) > 0) continue;
        role.add_env(variable);
        names.insert(name);
      }
      // Another order would count as a change of the scenario.
      if (std::ranges::is_permutation(role.env(), then.env())) *role.mutable_env() = then.env();
    }
  }
  return names;
}

}  // namespace seedbed
