// seedbed compose: prints what Compose files stand for.
#pragma once

#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

struct ComposeArguments {
  std::vector<std::string> files;
  bool json = false;
  bool requests = false;
  bool images = false;
};

// Returns the exit code. Prints warnings to stderr, and throws ConfigError.
int print_compose_project(const ComposeArguments& arguments, const Context& context);

}  // namespace seedbed
