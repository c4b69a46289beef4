// Settings of programs that each seed draws, with placeholders such as {draw:cache_mib|64|1..8}.
//
// A loaded scenario has a `setting` and a `draw` block for each of them. So reports, reproducers
// and --set treat a setting like any other drawn field.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed {

inline constexpr std::string_view kDrawPlaceholder = "{draw:";

// The alternatives of each setting by its name, the usual one first. A list is empty if the
// scenario has only {draw:NAME}.
using SettingAlternatives = std::map<std::string, std::vector<std::string>>;

// The templates of roles can be read only after locate_programs().
enum class Templates { kSkipped, kRead };

// Throws ConfigError if a setting has two different lists. Malformed placeholders and unreadable
// templates are skipped here, and reported with their fields when they are used.
SettingAlternatives settings_in(const Scenario& scenario, Templates templates);

// "setting[NAME].value"
std::string field_of_setting(std::string_view name);
// The first alternative, or the start of its range.
std::string usual_value(const std::vector<std::string>& alternatives);

// Adds the `setting` and the `draw` of each placeholder that has no `setting` yet.
void imply_settings(Scenario& scenario, Templates templates);
// Removes both for each setting whose alternatives are no longer those of `before`.
void forget_changed_settings(Scenario& scenario, const SettingAlternatives& before);

// What `placeholder`, with its braces, stands for. Throws ConfigError with a verb phrase about it.
std::string value_of_setting(const run::Scenario& data, std::string_view placeholder);

// Reads the templates, and objects to a `setting` that no placeholder uses.
std::optional<Objection> objection_to_settings(const Scenario& scenario);

}  // namespace seedbed
