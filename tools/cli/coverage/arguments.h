// The options that ask for code coverage; see docs/reference/coverage.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/common/context.h"

namespace seedbed {

// As typed. Each of them switches coverage on.
struct CoverageArguments {
  bool summary = false;
  bool uncovered = false;
  std::optional<std::string> lcov;
  std::vector<std::string> binaries;

  void add_to(CLI::App& verb);
  // One of the options that were given, such as "--lcov"; empty if none was.
  std::string_view first_given() const;
};

}  // namespace seedbed
