// Shell completion.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

std::vector<std::string> verb_names(const CLI::App& app);
// "--seed", "--trace", ...
std::vector<std::string> option_names(const CLI::App& verb);
// The possible values of `option`, beside the `typed` words. Empty for free-form values such as
// files and numbers.
std::vector<std::string> values_of(const std::string& option, const std::vector<std::string>& typed,
                                   const Context& context);

// Prints the completions of the last word, one per line. `words` excludes the program's name.
int complete(const std::vector<std::string>& words, const CLI::App& app, const Context& context);

}  // namespace seedbed
