// The verb `pack`, and its arguments as typed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

struct PackArguments {
  std::string reproducer;
  std::optional<std::string> out;
  std::vector<std::string> included;
  std::vector<std::string> allowed;
  bool json = false;
};

void add_pack(CLI::App& app, const Context& context, Command* chosen);

// Blocks. Throws ConfigError.
int pack_reproducer(const PackArguments& arguments, const Context& context);

}  // namespace seedbed
