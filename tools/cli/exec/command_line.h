// The commands that a report of `seedbed exec` prints, to repeat a run.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

// The shell's line that runs `command` in `directory`, with these `options` of exec.
std::string exec_command_line(const std::string& options, const std::vector<std::string>& command,
                              const std::filesystem::path& directory, const Context& context);

}  // namespace seedbed
