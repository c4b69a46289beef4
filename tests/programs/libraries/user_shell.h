// The shell of a user who has `seedbed` on the PATH, and the tools of each language.
#pragma once

#include <string>
#include <string_view>

#include "tests/shell/shell.h"

namespace seedbed {

class UserShell : public Shell {
 public:
  UserShell();

  // As Shell::run, but `out` also has stderr. All tests share one folder for cargo's builds.
  Ran run(const std::string& line) const;

  // Empty if programs in that language can be built; otherwise the reason to skip a test.
  std::string missing_tools(std::string_view language) const;
};

::testing::AssertionResult mentions(const Ran& ran, std::string_view text);

}  // namespace seedbed
