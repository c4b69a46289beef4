#include <gtest/gtest.h>

#include "protocols/maelstrom/body.h"
#include "sim/core/hash.h"
#include "sim/os/process/command.h"
#include "sim/programs/channels/messages.h"

namespace seedbed::maelstrom {
namespace {

TEST(Parsing, DamagedLinesAreReadOrRefused) {
  const std::string sample =
      R"({"src":"n1","dest":"c4","timeout_ms":5,"body":{"type":"a\"[","x":[[1]]}})";
  int refused = 0;
  for (uint64_t seed = 0; seed < 5000; ++seed) {
    std::string line = sample;
    line[mix(seed, 1) % line.size()] = static_cast<char>(mix(seed, 2));
    line.erase(mix(seed, 3) % line.size(), seed % 3);
    try {
      EXPECT_TRUE(programs::parse_output(line).body.is_object());
    } catch (const programs::BadOutput&) {
      ++refused;
    }
  }
  EXPECT_GT(refused, 1000);
  EXPECT_LT(refused, 5000);
}

TEST(Parsing, DepthIsLimitedButNotInTexts) {
  const auto nested = [](size_t depth) {
    return "{\"a\":" + std::string(depth, '[') + std::string(depth, ']') + "}";
  };
  EXPECT_FALSE(parse_object(nested(kDeepestJson - 1)).is_null());
  EXPECT_TRUE(parse_object(nested(100'000)).is_null());
  EXPECT_FALSE(parse_object(R"({"a":"\")" + std::string(100, '[') + "\"}").is_null());
}

TEST(Parsing, IntegersBeyond64BitsAreKeptExactly) {
  const std::string line = R"({"a":[18446744073709551617,-18446744073709551617,1.5,"é"],)"
                           R"("b":{"bytes":[1],"c":18446744073709551618,"d":{}},"e":null})";
  const Json parsed = parse_object(line);
  EXPECT_EQ(to_line(parsed), line);
  EXPECT_NE(parsed["a"][0], parsed["b"]["c"]);
}

TEST(Parsing, DamagedLinesWithWideIntegersAreValidExactlyIfTheyAreJson) {
  const std::string sample = R"({"a":[18446744073709551617,{"b":[[],true]}],"c":1e2,"a":"\n"})";
  for (uint64_t seed = 0; seed < 5000; ++seed) {
    std::string line = sample;
    line[mix(seed, 1) % line.size()] = static_cast<char>(32 + mix(seed, 2) % 95);
    line.erase(mix(seed, 3) % line.size(), seed % 2);
    const Json rounded = Json::parse(line, nullptr, false);
    const Json exact = parse_object(line);
    ASSERT_EQ(exact.is_object(), rounded.is_object()) << line;
    if (exact.is_object()) {
      EXPECT_EQ(Json::parse(to_line(exact)), rounded) << line;
    }
  }
}

TEST(Parsing, QuotedWordsOfACommandComeBackAsTheyWere) {
  constexpr std::string_view kLetters = "a \t\"$\\;";
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    std::vector<std::string> words(1 + seed % 4);
    std::string line;
    for (std::string& word : words) {
      for (uint64_t bits = mix(seed, line.size()); bits % 5 != 0; bits = scramble(bits))
        word += kLetters[bits % kLetters.size()];
      line += " '" + word + "'";
    }
    EXPECT_EQ(words_of({.line = line}), words);
    EXPECT_TRUE(words_of({.line = line + "'"}).empty());
  }
}

}  // namespace
}  // namespace seedbed::maelstrom
