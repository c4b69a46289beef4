// replay --debug-at: a run that stops at an event, under gdb. See docs/guide/debugging.md.
#pragma once

#include <optional>
#include <string>

#include "tools/cli/common/context.h"
#include "tools/cli/run/debug/debugged_run.h"

namespace seedbed {

// As typed.
struct DebugArguments {
  std::optional<std::string> event;
  std::optional<std::string> node;
  std::optional<std::string> gdb;
  const CLI::App* verb = nullptr;

  void add_to(CLI::App& replay);
  bool is_wanted() const { return event || node || gdb; }
  // Throws ConfigError if --debug-at is missing, or `replay` was given other options.
  void validate() const;
};

// `file` is a trace, or a reproducer by path or name. `arguments` must be valid. Blocks until gdb
// has ended, and returns its exit code. Throws ConfigError.
int debug_replay(const DebuggedFile& file, const DebugArguments& arguments, const Context& context);

}  // namespace seedbed
