// Loads a scenario from its text, from JSON, or from a Compose file.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"
#include "tools/cli/common/context.h"

namespace seedbed {

struct LoadedScenario {
  Scenario scenario;
  // The file and line of a field, such as "role[1].command".
  std::function<std::string(std::string_view field)> place_of;
  std::vector<std::string> optional_faults{};  // added by default, so they need not fire
  bool lacks_env_file = false;                 // see PresentScenario
};

// The arguments of --set.
using TypedSettings = std::span<const std::string>;

// The flag --images, as a setting.
inline constexpr const char* kImagesSetting = "x-seedbed.images=true";

inline bool is_kit_setting(std::string_view setting) { return setting.starts_with("options.kit."); }
// Loading applies these settings, and the caller all others.
inline bool is_applied_by_loading(std::string_view setting) {
  return is_kit_setting(setting) || setting == kImagesSetting;
}

// `place` is how messages call the file. Prints warnings to stderr, and throws ConfigError.
LoadedScenario load_scenario_file(const ScenarioFile& file, const std::string& place,
                                  const Context& context, TypedSettings settings = {},
                                  const Variables& made_up_secrets = {});
// The same for `text` in the text format, which stands for the content of `file`. Adds the
// default faults to `optional_faults`.
Scenario load_scenario_text(std::string_view text, const ScenarioFile& file, std::string_view place,
                            const Context& context, TypedSettings settings,
                            std::vector<std::string>& optional_faults);
// The same for JSON, and for a Compose file. Defined with the optional parts, in tools/cli/compose.
LoadedScenario load_json_scenario(const ScenarioFile& file, const std::string& place,
                                  const Context& context, TypedSettings settings);
LoadedScenario load_compose_scenario(const ScenarioFile& file, const Context& context,
                                     TypedSettings settings, const Variables& made_up_secrets);

}  // namespace seedbed
