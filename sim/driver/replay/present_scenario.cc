#include "sim/driver/replay/present_scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"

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
  if (name.empty() || origin.hash == 0 || !reproducer.bundle.empty()) return "";
  if (!can_be_found(origin))
    return fmt::format("the scenario {} is gone, so the recorded one was run", name);
  try {
    LoadedScenario loaded = load_origin(reproducer, context);
    replace_env_file(reproducer.scenario, loaded);
    if (is_recorded_from(reproducer, loaded.scenario)) return "";
    if (edit_of_scenario(reproducer, loaded.scenario, context) != ScenarioEdit::kEdited) {
      return fmt::format(
          "the scenario {} now gives other runs than the recorded one; `regress` runs both", name);
    }
  } catch (const ConfigError&) {
    // It was valid when it was recorded.
  }
  return fmt::format("the scenario {} has changed; `regress` runs the present one", name);
}

bool is_of_this_seedbed(const Reproducer& reproducer, const DriverContext& context) {
  return reproducer.revision == context.revision && !context.revision.empty() &&
         context.revision != "unknown";
}

ScenarioEdit edit_of_scenario(const Reproducer& reproducer, const Scenario& present,
                              const DriverContext& context) {
  if (is_recorded_from(reproducer, present)) return ScenarioEdit::kNone;
  if (is_of_this_seedbed(reproducer, context)) return ScenarioEdit::kEdited;  // it has our defaults
  if (reproducer.origin.written == 0) return ScenarioEdit::kUnknown;
  return reproducer.origin.written == present.written ? ScenarioEdit::kNone : ScenarioEdit::kEdited;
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
