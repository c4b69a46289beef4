// The two stages of the loader that apply the arguments of --set. Most settings change the draft,
// so that they mean what the same field in the file would. The others are adjustments, which
// address something that only completion makes.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/load/draft.h"

namespace seedbed {

struct Adjustments {
  std::vector<std::string> settings = {};  // for assign_settings(), after completion
  bool change_fault_schedule = false;      // so the default faults get no longer runs
};

// Applies the `settings` that are no adjustments, and returns the others. Throws ConfigError.
Adjustments apply_settings(Draft& draft, std::span<const std::string> settings);

// The first of `settings` that assigns `field`, a part of it, or a message that has it; or null.
const std::string* setting_of_field(std::span<const std::string> settings, std::string_view field);

}  // namespace seedbed
