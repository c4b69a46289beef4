// seedbed compare: the same seeds through several scenarios.
#include <gtest/gtest.h>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

TEST(Compare, PutsScenariosBesideEachOther) {
  const Shell shell;
  const Ran ran = shell.run("seedbed compare kv/calm kv/faults --seeds 3");
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_NE(ran.out.find("| kv/calm   | pass 3 "), std::string::npos) << ran.out;
  EXPECT_NE(ran.out.find("| kv/faults | get "), std::string::npos) << ran.out;
  EXPECT_EQ(without_progress(ran.err), "");
}

TEST(Compare, SaysTheSameToPrograms) {
  const Shell shell;
  const auto json = shell.run("seedbed compare kv/calm --seeds 5..8 --json").json();
  ASSERT_EQ(json.size(), 1u);
  EXPECT_EQ(json[0]["scenario"], "kv/calm");
  EXPECT_EQ(json[0]["runs"], 4);
  EXPECT_EQ(json[0]["verdicts"]["pass"], 4);
  EXPECT_GT(json[0]["operations"]["get"]["median_ns"], 0);
}

TEST(Compare, NamesWhatBroke) {
  const Shell shell;
  const Ran ran = shell.run("seedbed compare kv/calm --seeds 3 --mutant kv.forgetful");
  EXPECT_NE(ran.out.find("violation"), std::string::npos) << ran.out;
  EXPECT_NE(ran.out.find("Linearizable"), std::string::npos) << ran.out;
}

TEST(Compare, RefusesAnEmptyRange) {
  const Shell shell;
  const Ran ran = shell.run("seedbed compare kv/calm --seeds 5..4");
  EXPECT_EQ(ran.code, 4);
  EXPECT_TRUE(is_one_error(ran.err, "empty range"));
}

}  // namespace
}  // namespace seedbed
