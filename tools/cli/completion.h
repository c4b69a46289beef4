// Completion of commands, as shells ask for it.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

std::vector<std::string> verb_names(const CLI::App& app);
// "--seed", "--trace", ...
std::vector<std::string> option_names(const CLI::App& verb);

// Prints what the last word may become, a line each. `words` are those behind the program's name.
int complete(const std::vector<std::string>& words, const CLI::App& app, const Context& context);

}  // namespace seedbed
