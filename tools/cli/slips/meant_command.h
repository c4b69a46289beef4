// Finds the command that a user meant, after the typed one was refused.
//
//   seedbed run raft partitions   ->   seedbed run raft/partitions
//   seedbed replay raft/calm      ->   seedbed run raft/calm --record run.repro
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

struct MeantCommand {
  std::vector<std::string> arguments;  // without the program's name
  std::string reason = {};             // says more than the refusal does; may be empty
};

// Returns nothing if the arguments have no mistake that their form shows.
std::optional<MeantCommand> meant_command(const std::vector<std::string>& typed,
                                          const CLI::App& app, const Context& context);

// The options of `verb` that begin with the same letter as `name`; a slip seldom changes that one.
std::vector<std::string> options_like(std::string_view name, const CLI::App& verb);

// Of the examples in the help of `verb`, the one that has most of the `typed` words. It begins with
// a blank in place of the program's name. Empty if there is none.
std::string nearest_example(const std::vector<std::string>& typed, const CLI::App& verb);

}  // namespace seedbed
