// A user's project in a folder of its own: a Python program for all roles, and a scenario.
#pragma once

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "tests/shell/shell.h"

namespace seedbed::programs {

class Project : public ::testing::Test {
 protected:
  // Writes node.py, in which `code` can use `node`, and s.textproto with the command and
  // `scenario`.
  void write(const std::string& code, const std::string& scenario = kTwoRoles) const;
  // `words` follow the program's name.
  Ran seedbed(const std::string& words) const;
  // The JSON of `run` with seed 1.
  nlohmann::json run(const std::string& options = "") const;

  // n1, c2 and c3, for up to 20 turns in two seconds.
  static constexpr const char* kTwoRoles =
      "role { name: 'store' } role { name: 'user' count: 2 client: true } "
      "workload { operations: 20 } faults { end_ms: 2000 } ";

  Shell shell;
};

// The run has that verdict by that check, and `part` is in its reason.
::testing::AssertionResult ends(const nlohmann::json& run, const std::string& verdict,
                                const std::string& check = "", const std::string& part = "");
::testing::AssertionResult has(const std::string& text, const std::string& part);

}  // namespace seedbed::programs
