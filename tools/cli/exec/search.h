// The hunt of `seedbed exec`: finds the lowest failing seed, shrinks its run, and explains it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/cli/exec/report.h"

namespace seedbed {

// The shell's line that runs `command` in `directory`, with these `options` of exec.
std::string exec_command_line(const std::string& options, const std::vector<std::string>& command,
                              const std::filesystem::path& directory, const Context& context);

// Blocks, and forks. Throws ConfigError for bad arguments.
ExecReport search_for_failure(const Scenario& scenario, const ExecArguments& arguments,
                              const Context& context);

}  // namespace seedbed
