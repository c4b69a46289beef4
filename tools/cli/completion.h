// Shell completion.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

std::vector<std::string> verb_names(const CLI::App& app);
// "--seed", "--trace", ...
std::vector<std::string> option_names(const CLI::App& verb);

// Prints the completions of the last word, one per line. `words` excludes the program's name.
int complete(const std::vector<std::string>& words, const CLI::App& app, const Context& context);

}  // namespace seedbed
