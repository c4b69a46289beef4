// options.never_logged: patterns that no line of a log may contain.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "sim/run/protocol.h"

namespace seedbed::servers {

// Has a result for each pattern.
CheckSpec check_of_logs();
// For NodeOptions::is_sought_line. Empty if the scenario has no pattern.
std::function<bool(std::string_view line)> filter_of_sought_lines(const Setup& setup);

std::optional<Objection> objection_to_log_patterns(const Setup& setup);

}  // namespace seedbed::servers
