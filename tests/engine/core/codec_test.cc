#include "sim/core/codec.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/core/ids.h"
#include "tests/random.h"

namespace seedbed {
namespace {

using namespace std::string_literals;

enum class Colour : uint8_t { kRed = 1, kBlue = 2 };
struct Inner {
  NodeId node{};
  std::optional<std::string> text;
  bool operator==(const Inner&) const = default;
};
struct Outer {
  bool flag = false;
  Colour colour{};
  int64_t amount = 0;
  std::vector<Inner> inners;
  std::map<std::string, uint64_t> counts;
  std::set<uint32_t> numbers;
  std::variant<uint32_t, Inner> either;
  bool operator==(const Outer&) const = default;
};

Outer sample() {
  return {.flag = true,
          .colour = Colour::kBlue,
          .amount = -5,
          .inners = {{NodeId{3}, "a\0b"s}, {NodeId{4}, std::nullopt}},
          .counts = {{"", 1}, {"k", 2}},
          .numbers = {7, 9},
          .either = Inner{NodeId{5}, ""}};
}

TEST(Codec, WritesTheDocumentedBytes) {
  EXPECT_EQ(Codec::encode(Inner{NodeId{3}, "ab"}), "\3\0\0\0\1\2\0\0\0ab"s);
  EXPECT_EQ(Codec::encode(std::vector<Colour>{Colour::kBlue}), "\1\0\0\0\2"s);
  EXPECT_EQ(WideCodec::encode(std::vector<Colour>{Colour::kBlue}), "\1\0\0\0\0\0\0\0\2"s);
  EXPECT_EQ(Codec::encode(std::variant<bool, Colour>(Colour::kBlue), true), "\1\2\1"s);
}

TEST(Codec, DecodesWhatItEncoded) {
  EXPECT_EQ(Codec::decode<Outer>(Codec::encode(sample())), sample());
  EXPECT_EQ(WideCodec::decode<Outer>(WideCodec::encode(sample())), sample());
}

TEST(Codec, RefusesInputThatIsTooShortOrTooLong) {
  const std::string bytes = Codec::encode(sample());
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(Codec::decode<Outer>(bytes.substr(0, size))) << size;
  }
  EXPECT_FALSE(Codec::decode<Outer>(bytes + "x"));
}

TEST(Codec, RefusesUnknownBoolsAndAlternatives) {
  EXPECT_FALSE(Codec::decode<bool>("\2"));
  EXPECT_FALSE(Codec::decode<std::optional<Colour>>("\2\1"));
  EXPECT_FALSE((Codec::decode<std::variant<bool, Colour>>("\2\1")));
}

TEST(Codec, StopsAtTheEndOfInputWhateverACountSays) {
  std::vector<Inner> inners;
  EXPECT_FALSE(WideCodec::decode_into("\xff\xff\xff\xff\xff\xff\xff\x7f", inners));
  EXPECT_LE(inners.size(), 1u);
}

TEST(Codec, DecodesDamagedInputToAStableValueOrToNothing) {
  Random random(1);
  size_t accepted = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string bytes = Codec::encode(sample());
    const size_t place = random.below(bytes.size());
    bytes[place] = static_cast<char>(random.below(256));
    const std::optional<Outer> value = Codec::decode<Outer>(bytes);
    if (!value) continue;
    ++accepted;
    ASSERT_EQ(Codec::decode<Outer>(Codec::encode(*value)), value) << round;
  }
  EXPECT_GT(accepted, 500u);
  EXPECT_LT(accepted, 4500u);
}

}  // namespace
}  // namespace seedbed
