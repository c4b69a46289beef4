// replay --inside: a command of the user's own, on a node at one moment of a replay. See
// docs/guide/debugging.md.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/common/context.h"
#include "tools/cli/run/debug/debugged_run.h"

namespace seedbed {

// As typed.
struct InsideArguments {
  std::optional<std::string> node;
  std::optional<std::string> moment;
  std::vector<std::string> command;
  const CLI::App* verb = nullptr;

  void add_to(CLI::App& replay);
  bool is_wanted() const { return node || moment || !command.empty(); }
  // Throws ConfigError if the node or the command is missing, or `replay` was given other options.
  void validate() const;
};

// `file` is as for debug_replay(), and `arguments` must be valid. Blocks, passes on the command's
// output, and returns its exit status. Throws ConfigError.
int inspect_replay(const DebuggedFile& file, const InsideArguments& arguments,
                   const Context& context);

}  // namespace seedbed
