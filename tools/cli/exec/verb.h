// The command line of `seedbed exec`.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

// Like the verbs of context.h. `command` must have the user's command when `chosen` is called.
void add_exec(CLI::App& app, const Context& context, Command* chosen,
              const std::vector<std::string>& command);

// Removes the user's command from `words`, which begin with "exec", and returns it. The command
// follows "--" or the last option. CLI11 must not see it, because it splits words such as "[a,b]".
std::vector<std::string> take_exec_command(std::vector<std::string>& words, const CLI::App& app);

}  // namespace seedbed
