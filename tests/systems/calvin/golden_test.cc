// The schedules of tests/golden/calvin are performed, and what happens is compared with the files.
// After a change that is meant to alter them, rewrite the files, and read the difference as you
// would read code:
//
//   SEEDBED_UPDATE_GOLDEN=1 build/dev/bin/calvin_test --gtest_filter='*Golden*'
//
// A script has comments (#) and the commands (>) of transcript.h. The lines after a command are its
// effects.
#include "tests/golden.h"

#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "tests/systems/calvin/transcript.h"

namespace seedbed::calvin {
namespace {

std::string performed(const std::string& script) {
  Transcript transcript;
  std::string result;
  std::istringstream in(script);
  for (std::string line; std::getline(in, line);) {
    if (line.empty() || line[0] == '#') result += line + "\n";
    if (line.starts_with("> ")) result += line + "\n" + transcript.perform(line.substr(2));
  }
  return result;
}

class Golden : public testing::TestWithParam<std::string> {};

TEST_P(Golden, TheScheduleStillGoesAsTheScriptSays) {
  const std::string name = "calvin/" + GetParam() + ".txt";
  const std::string script = golden_text(name);
  ASSERT_FALSE(script.empty()) << name;
  expect_golden(name, performed(script));
}

INSTANTIATE_TEST_SUITE_P(Schedules, Golden, testing::ValuesIn(golden_names("calvin")),
                         [](const auto& info) { return info.param; });

}  // namespace
}  // namespace seedbed::calvin
