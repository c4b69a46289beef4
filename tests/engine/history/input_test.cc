// What stands between the bytes of a file and its reader, and between values and the screen.
#include <gtest/gtest.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/history/formats/gzip.h"
#include "sim/history/formats/whole_number.h"
#include "sim/history/long_values.h"
#include "sim/history/printable.h"
#include "tests/engine/history/samples.h"

namespace seedbed {
namespace {

// 100 times "a", packed.
const std::string kPacked(
    "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\x4b\x4c\xa4\x3d\x00\x00"
    "\x64\x7a\x70\xaf\x64\x00\x00\x00",
    24);

std::string gunzip_error(const std::string& bytes, uint64_t limit = kMaxUnpackedBytes) {
  try {
    gunzip(bytes, "a.gz", limit);
  } catch (const ConfigError& error) {
    return error.what();
  }
  return "";
}

TEST(Gzip, UnpacksAllMembersAndIgnoresPadding) {
  EXPECT_EQ(gunzip(kPacked + kPacked + std::string(5, '\0'), "a.gz"), std::string(200, 'a'));
}

TEST(Gzip, RefusesEveryTruncationAndEveryFlippedBitOfTheData) {
  constexpr size_t kHeader = 10;
  for (size_t size = 2; size < kPacked.size(); ++size) {
    EXPECT_NE(gunzip_error(kPacked.substr(0, size)).find("truncated"), std::string::npos) << size;
  }
  for (size_t at = kHeader; at < kPacked.size(); ++at) {
    std::string damaged = kPacked;
    damaged[at] ^= 1;
    EXPECT_NE(gunzip_error(damaged), "") << at;
  }
  EXPECT_NE(gunzip_error(kPacked + "more text").find("damaged"), std::string::npos);
}

TEST(Gzip, RefusesMoreThanItsLimit) {
  EXPECT_EQ(gunzip_error(kPacked, 100), "");
  EXPECT_NE(gunzip_error(kPacked, 99).find("the limit"), std::string::npos);
}

TEST(SavedText, MayHaveCarriageReturnsOrAFence) {
  for (const char* name : {"register.edn", "etcd.log", "queue.txt", "plume.txt", "dbcop.json"}) {
    const Sample& original = sample(name);
    std::string returns = original.files[0];
    std::replace(returns.begin(), returns.end(), '\n', '\r');
    for (const std::string& text : {returns, "```text\n" + original.files[0] + "```\n"}) {
      const Sample saved{.name = name, .format = original.format, .files = {text}};
      EXPECT_EQ(detect_format(saved.input()), find_format(original.format)) << text;
      EXPECT_EQ(difference(history_of(saved), history_of(original)), std::nullopt) << text;
    }
  }
}

TEST(SavedText, MayHaveNumbersWithAPointOrInQuotes) {
  const auto of = [](const char* format, const std::string& text) {
    return history_of({.format = format, .files = {text}});
  };
  EXPECT_EQ(difference(of("plume", "w(1.0,20.00,1.0,1)"), of("plume", "w(1,20,1,1)")),
            std::nullopt);
  EXPECT_FALSE(read_text("plume", "w(1,2.05,1,1)").history);
  EXPECT_EQ(difference(of("dbcop-json", R"([[{"events": [["w", "1", "2"]], "committed": true}]])"),
                       of("dbcop-json", R"([[{"events": [["w", 1, 2.0]], "committed": true}]])")),
            std::nullopt);
}

TEST(WholeNumber, IsExactAndRefusesFractions) {
  EXPECT_EQ(whole_number("0.0"), 0);
  EXPECT_EQ(whole_number("-3.000"), -3);
  EXPECT_EQ(whole_number("1.5e+18"), 1'500'000'000'000'000'000);
  EXPECT_EQ(whole_number("1200E-2"), 12);
  EXPECT_EQ(whole_number("9007199254740993.0"), 9'007'199'254'740'993);
  for (const char* text : {"0.5", "1e-1", "1e19", "1e99999999999", "1/2", "1.0M", "##NaN", "."}) {
    EXPECT_EQ(whole_number(text), std::nullopt) << text;
  }
}

TEST(Printable, KeepsEveryScriptAndEscapesControls) {
  EXPECT_EQ(printable("größe 東京 שלום 🌱"), "größe 東京 שלום 🌱");
  EXPECT_EQ(printable("\x1b\x7f\xc2\x9b\x9b\xc0\x80\xed\xa0\x80\xe6\x9d"),
            R"(\x1b\u007f\u009b\x9b\xc0\x80\xed\xa0\x80\xe6\x9d)");
}

TEST(Printable, CutsBetweenCharacters) {
  EXPECT_EQ(display_width("ö東a"), 4u);
  EXPECT_EQ(leading_columns("東京都", 5), "東京");
  EXPECT_EQ(trailing_columns("東京都東京都東京都", 3), "都");
}

TEST(LongValues, ShowThePartInWhichTheyDiffer) {
  const std::string side(80, 'x');
  const std::string stale = side + "Köln" + side, fresh = side + "Käln" + side;
  ASSERT_EQ(in_quotes(stale), in_quotes(fresh));
  EXPECT_NE(in_quotes_beside(stale, fresh).find("xKölnx"), std::string::npos);
  EXPECT_NE(in_quotes_beside(fresh, stale).find("xKälnx"), std::string::npos);
  EXPECT_EQ(in_quotes_beside(stale, stale), in_quotes(stale));
}

}  // namespace
}  // namespace seedbed
