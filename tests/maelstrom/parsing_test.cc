#include <gtest/gtest.h>

#include "protocols/maelstrom/host/program.h"
#include "sim/core/hash.h"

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
      EXPECT_TRUE(parse_output(line).body.is_object());
    } catch (const BadOutput&) {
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
