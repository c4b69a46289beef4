#include "sim/core/strings.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace seedbed {
namespace {

using TextParts = std::vector<std::string>;

TEST(Strings, OnlyTheLettersOfAsciiChangeTheirCase) {
  EXPECT_EQ(ascii_lower("@AZ[`az{\xC3\x84"), "@az[`az{\xC3\x84");
  EXPECT_EQ(ascii_upper("@AZ[`az{\xC3\xA4"), "@AZ[`AZ{\xC3\xA4");
}

TEST(Strings, BlanksAreRemovedOnlyAtTheEnds) {
  EXPECT_EQ(without_blanks(" \t a b\r\n"), "a b");
  EXPECT_EQ(without_blanks(" \n"), "");
  EXPECT_EQ(without_blanks(" a\r ", " "), "a\r");
}

TEST(Strings, TheSplitsDifferInTheirEmptyParts) {
  EXPECT_EQ(split(",a,,b,", ','), (TextParts{"", "a", "", "b", ""}));
  EXPECT_EQ(split_terminated(",a,,b,", ','), (TextParts{"", "a", "", "b"}));
  EXPECT_EQ(split_terminated("a,b", ','), (TextParts{"a", "b"}));
  EXPECT_EQ(split_words(",a, b,c", ", "), (TextParts{"a", "b", "c"}));
}

TEST(Strings, AnEmptyTextHasNoParts) {
  EXPECT_EQ(split("", ','), TextParts());
  EXPECT_EQ(split_terminated("", ','), TextParts());
  EXPECT_EQ(split_words("", ","), TextParts());
}

TEST(Strings, AQuoteWithinQuotesIsEscaped) {
  EXPECT_EQ(in_single_quotes("it's", R"('\'')"), R"('it'\''s')");
  EXPECT_EQ(in_single_quotes("", ""), "''");
}

}  // namespace
}  // namespace seedbed
