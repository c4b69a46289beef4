// The schedules of tests/golden/saga are performed, and what comes of them is compared with the
// files. After a change that is meant to alter them, rewrite the files, and read the difference as
// you would read code:
//
//   SEEDBED_UPDATE_GOLDEN=1 build/dev/bin/saga_test --gtest_filter='*Golden*'
#include "tests/golden.h"

#include <gtest/gtest.h>

#include "tests/systems/saga/transcript.h"

namespace seedbed::saga {
namespace {

class Golden : public testing::TestWithParam<std::string> {};

TEST_P(Golden, TheScheduleStillGoesAsTheScriptSays) {
  const std::string name = "saga/" + GetParam() + ".txt";
  const std::string script = golden_text(name);
  ASSERT_FALSE(script.empty()) << name;
  expect_golden(name, Transcript(script).text());
}

INSTANTIATE_TEST_SUITE_P(Schedules, Golden, testing::ValuesIn(golden_names("saga")),
                         [](const auto& info) { return info.param; });

}  // namespace
}  // namespace seedbed::saga
