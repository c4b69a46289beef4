// Which spellings of an answer count, and what formulas compute.
#include "tools/cli/learn/spellings.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <vector>

#include "tools/cli/common/context.h"
#include "tools/cli/learn/formula.h"

namespace seedbed::learn {
namespace {

struct Spellings {
  std::vector<std::string> right;
  std::vector<std::string> wrong;
  std::vector<std::string> unclear;  // earn nothing, but must not be called wrong
};

void expect_spellings(const std::string& fields, const RightAnswers& right,
                      const Spellings& texts) {
  Answer answer;
  ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(fields, &answer));
  const auto objection = [&](const std::string& text) {
    return objection_to(without_typography(text), answer, right);
  };
  for (const std::string& text : texts.right) EXPECT_EQ(objection(text), "") << text;
  for (const std::string& text : texts.wrong) EXPECT_EQ(objection(text), "It is not " + text + ".");
  for (const std::string& text : texts.unclear)
    EXPECT_PRED_FORMAT2(::testing::IsSubstring, "is not understood", objection(text)) << text;
}

RightAnswers only(const Json& value) {
  return {.values = std::vector<Json>(1, value), .choices = {}};
}

TEST(Spelling, ANumberMayHaveSeparatorsAndAnotherUnit) {
  expect_spellings(
      "unit: 'bytes'", only(12909),
      {.right = {"12909", "12,909", "12 909", "12\u202F909", "12'909", "12.909", "12909.",
                 "\"12909\"", "12909 B", "12,909 Bytes", "12.909 kB", "1.2909e4", "１２９０９"},
       .wrong = {"12908", "-12909", "129,09", "12909 kB", "12.909 KiB", "13 kB"},
       .unclear = {"12909 ms", "12909 or 8478", "1 2909", "12000+909", "many"}});
  expect_spellings("field: 'write_pause_us'", only(60263),
                   {.right = {"60263us", "60,263 µs", "60.263 ms", "0,060263 seconds"},
                    .wrong = {"60263 ms", "60 ms"},
                    .unclear = {"60,263 ms", "60263 bytes"}});
}

TEST(Spelling, ACountMayNameWhatIsCounted) {
  expect_spellings("kind: NUMBER", only(41),
                   {.right = {"41", "41 operations", "41.0"},
                    .wrong = {"4.1", "41 thousand", "410"},
                    .unclear = {"41 ms", "41 %", "41 is too few"}});
}

TEST(Spelling, AToleranceIsRelative) {
  expect_spellings("unit: 's' tolerance_percent: 1", only(120.5),
                   {.right = {"120", "about 121 s", "2 min", "120,5"},
                    .wrong = {"119", "122"},
                    .unclear = {"120,500"}});
}

TEST(Spelling, ANumberedNameMayHaveItsNounOrOnlyItsNumber) {
  for (const char* fields : {"kind: NAME field: 'client'", "field: 'client'"}) {
    expect_spellings(fields, only(8),
                     {.right = {"8", "c8", "C8", "client 8", "the client c8.", "“c8”", "client #8"},
                      .wrong = {"7", "c7", "c88", "client 18"},
                      .unclear = {"n8", "c7 or c8", "not c8"}});
  }
  expect_spellings(
      "noun: 'key'", {.values = {"a3"}, .choices = {"a1", "a3", "left3"}},
      {.right = {"a3", "key A3"}, .wrong = {"a1", "left3", "1", "a9"}, .unclear = {"3"}});
}

TEST(Spelling, AWordMayDifferInCaseAndPunctuation) {
  expect_spellings("field: 'phase'", {.values = {"catch-up"}, .choices = {"copy", "catch-up"}},
                   {.right = {"Catch up", "catchup", "the catch_up phase"},
                    .wrong = {"copy"},
                    .unclear = {"catching up", "copy, catch-up"}});
}

TEST(Spelling, AResultIsComparedByItsMeaning) {
  expect_spellings("kind: RESULT", only("found nothing"),
                   {.right = {"nothing", "Found nothing.", "null", "nil", "not found",
                              "\"found nothing\"", "it should have found nothing"},
                    .wrong = {"returned \"B\"", "returned \"null\"", "succeeded"},
                    .unclear = {"zilch", "nothing or B"}});
  expect_spellings("kind: RESULT",
                   {.values = {"returned \"c9.3\"", "returned \"B\""}, .choices = {}},
                   {.right = {"c9.3", "\"c9.3\"", "returned c9.3", "value 'B'", "b"},
                    .wrong = {"c93", "c9.2", "nothing"},
                    .unclear = {"A or B"}});
  expect_spellings("kind: RESULT", only("found another value"),
                   {.right = {"mismatch", "another value"}, .wrong = {"ok"}, .unclear = {}});
}

TEST(Spelling, AListMayHaveAnySeparatorButThatOfARange) {
  for (const char* text : {"3 1 10", "[3,1,10]", "op3 -> op1 -> op10", "#3, #1 and #10."})
    EXPECT_EQ(numbers_in_list(text), (std::vector<size_t>{3, 1, 10})) << text;
  for (const char* text : {"1-3", "1..3", "c7, c8", "all but 3", "?"})
    EXPECT_EQ(numbers_in_list(text), std::nullopt) << text;
}

double value_of(const std::string& formula) {
  const Json tables = Json::parse(
      R"({"t": [{"k": "a-b", "x": 2}, {"k": "c", "x": 7}, {"k": "d", "x": null}], "none": []})");
  return evaluate_formula(formula,
                          {.tables = tables, .row = tables["t"][0], .variables = {{"n", 3}}});
}

TEST(Formula, ComputesWithRowsAndVariables) {
  EXPECT_EQ(value_of("1 + x * n - 8 / 4 / 2"), 6);
  EXPECT_EQ(value_of("sum(t, x * n) + max(t, x) - min(t, x)"), 32);
  EXPECT_EQ(value_of("floor(t[c].x / t[a-b].x) * ceil(0.5 + n)"), 12);
  EXPECT_EQ(value_of("(x > 2) + 2 * (x == 2) + 4 * (x < n)"), 6);
}

TEST(Formula, HasNoValueWhereTheRunLacksOne) {
  for (const char* formula : {"1 / (x - 2)", "t[e].x", "t[d].x > 0", "max(none, x)"})
    EXPECT_TRUE(std::isnan(value_of(formula))) << formula;
}

TEST(Formula, RefusesMistakes) {
  for (const char* formula : {"", "y", "x +", "(x", "x x", "mean(t, x)", "sum(u, x)", "t[c"})
    EXPECT_THROW(value_of(formula), ConfigError) << formula;
}

}  // namespace
}  // namespace seedbed::learn
