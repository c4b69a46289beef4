// What `--help` looks like, and errors on a terminal: as wide as there is room, no word in two.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "tools/cli/common/context.h"

namespace seedbed {

// For the whole command line; verbs take it over.
std::shared_ptr<CLI::Formatter> help_formatter();

// "seedbed: error: ...": one line for programs, and as many as it takes for a terminal that has so
// many columns. Commands in parentheses stay in one piece. `columns`: 0 for programs.
std::string message_text(std::string_view lead, std::string_view what, size_t columns);

}  // namespace seedbed
