// Runs a program of this machine for Seedbed's own needs, outside any run: git, or a container
// engine.
//
//   run_tool({.line = "docker version"}, {.timeout = 10s}).has_succeeded
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/os/process/command.h"

namespace seedbed {

struct ToolOptions {
  std::optional<std::chrono::seconds> timeout = {};
  // Called often while the tool runs, with its last lines. It may remove those that it has shown.
  std::function<void(std::vector<std::string>& last_lines)> on_progress = nullptr;
};

struct ToolResult {
  bool has_succeeded = false;
  std::string end;                      // "exited with status 1"
  std::string output;                   // the first MiB of stdout
  std::vector<std::string> last_lines;  // of stdout and stderr
};

// Blocks.
ToolResult run_tool(const ChildCommand& command, const ToolOptions& options = {});

}  // namespace seedbed
