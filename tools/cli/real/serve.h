// seedbed serve: the servers of a scenario, on real sockets and files.
#pragma once

#include <optional>
#include <string>

#include "tools/cli/common/selection.h"

namespace seedbed {

struct ServeArguments {
  std::string scenario;
  std::string seed = "1";
  std::optional<std::string> port;
  std::optional<std::string> data;
  std::optional<std::string> node;
  std::optional<std::string> addresses;
  std::string bind;
  bool verbose = false;
  SelectionArguments selection;
};

// Blocks until the user interrupts it, or the only server ends. Returns the exit code.
int serve_scenario(const ServeArguments& arguments, const Context& context);

}  // namespace seedbed
