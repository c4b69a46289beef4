#include "sim/check/linear/staleness_checker.h"

#include <gtest/gtest.h>

#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

TEST(StalenessChecker, MeasuresHowOldAnAnswerIs) {
  const auto judge = [](Duration bound) {
    Script script;
    script.ok(7, Operation::put("k", "1"), Response::done(), 0, 10);
    script.ok(7, Operation::put("k", "2"), Response::done(), 20, 30);
    script.ok(8, Operation::get("k"), Response::found("1"), 130, 140);
    StalenessChecker checker("BoundedStaleness", bound);
    return script.play(checker).status;
  };
  EXPECT_EQ(judge(101ms), CheckStatus::kPass);
  EXPECT_EQ(judge(90ms), CheckStatus::kViolation);
}

TEST(StalenessChecker, NamesTheWriteThatTheReadMissed) {
  Script script;
  script.ok(7, Operation::put("k", "1"), Response::done(), 0, 10);
  script.ok(7, Operation::put("k", "2"), Response::done(), 20, 30);
  script.ok(7, Operation::put("k", "3"), Response::done(), 40, 50);
  script.ok(8, Operation::get("k"), Response::found("1"), 230, 240);
  StalenessChecker checker("BoundedStaleness", 90ms);
  const CheckResult result = script.play(checker);
  ASSERT_EQ(result.facts.size(), 3u);
  EXPECT_EQ(result.facts[0].text, "put(k,\"1\") completed");
  EXPECT_EQ(result.facts[1].text, "put(k,\"2\") completed");
  EXPECT_EQ(result.facts[2].text, "get(k) returned \"1\"");
  EXPECT_EQ(result.contrast.expected,
            "what put(k,\"2\") had left there at 0.030s, or something later");
}

}  // namespace
}  // namespace seedbed
