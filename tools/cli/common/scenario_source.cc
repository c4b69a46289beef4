#include "tools/cli/common/scenario_source.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/compose/host_databases.h"
#include "sim/compose/project.h"
#include "sim/core/check.h"
#include "sim/programs/plan/server_kit.h"
#include "sim/run/assignment.h"
#include "sim/run/field_place.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed {
namespace {

bool is_valid_with(Scenario scenario, TypedSettings settings) {
  std::vector<std::string> unapplied(settings.begin(), settings.end());
  std::erase_if(unapplied, is_applied_by_loading);
  if (unapplied.empty()) return false;
  try {
    set_fields(scenario, unapplied);
  } catch (const ConfigError&) {
    return false;
  }
  return true;
}

}  // namespace

LoadedScenario load_scenario_file(const ScenarioFile& file, const std::string& place,
                                  const Context& context, TypedSettings settings,
                                  const Variables& made_up_secrets) {
  if (compose_file::is_compose_file(file.path))
    return load_compose_scenario(file, context, settings, made_up_secrets);
  if (std::ranges::count(settings, kImagesSetting) > 0)
    throw ConfigError(place + ": --images is for Compose files");
  if (has_json_suffix(file.path.native()))
    return load_json_scenario(file, place, context, settings);
  const std::string text = plain_text(read_file(file.path));
  std::vector<std::string> optional_faults;
  return {load_scenario_text(text, file, place, context, settings, optional_faults),
          [text, place](std::string_view field) { return place_of_field(text, place, field); },
          optional_faults};
}

Scenario load_scenario_text(std::string_view text, const ScenarioFile& file, std::string_view place,
                            const Context& context, TypedSettings settings,
                            std::vector<std::string>& optional_faults) {
  Scenario scenario = parse_unvalidated_scenario(text, file.name, place, context.protocols);
  const size_t line = std::stoul(place_of_field(text, "", "options").substr(1));  // ":LINE:COLUMN"
  compose_file::add_host_databases(scenario, absolute(file.path).parent_path(),
                                   {std::make_shared<const std::string>(place), line});
  try {
    for (const std::string& setting : settings) {
      if (is_kit_setting(setting)) assign(scenario, split_assignment(setting));
    }
  } catch (const ConfigError& error) {
    throw ConfigError(std::string("--set: ") + error.what());
  }
  for (std::string& fault :
       programs::expand_server_kit(scenario, settings, place_of_field(text, place, "options")))
    optional_faults.push_back(std::move(fault));
  try {
    finish_scenario(scenario, text, place);
  } catch (const ConfigError&) {
    // Only the scenario that runs must be valid. The caller applies the settings.
    if (!is_valid_with(scenario, settings)) throw;
  }
  return scenario;
}

}  // namespace seedbed
