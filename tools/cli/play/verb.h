// The verb `play`, and its arguments as typed.
#pragma once

#include <optional>
#include <string>

#include "tools/cli/common/context.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

struct PlayArguments {
  std::optional<std::string> source;  // a scenario, a reproducer, or the folder of an exercise
  std::optional<std::string> puzzle;
  std::optional<std::string> tour;  // a name, or a file
  std::optional<std::string> stage;
  std::optional<std::string> seed;
  SelectionArguments selection;
  std::string port = "0";
  bool quiet_start = false;
  bool no_open = false;
};

void add_play(CLI::App& app, const Context& context, Command* chosen);

// Blocks until the user interrupts it. Throws ConfigError.
int serve_play(const PlayArguments& arguments, const Context& context);

}  // namespace seedbed
