#include "sim/core/hash.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace seedbed {
namespace {

TEST(Hash, IsTheSameAtCompileTimeAndAtRunTime) {
  constexpr uint64_t at_compile_time = hash_bytes("network.drop");
  const std::string bytes = "network.drop";
  EXPECT_EQ(at_compile_time, hash_bytes(bytes));
}

TEST(Hash, TellsPrefixesAndOrdersApart) {
  EXPECT_NE(hash_bytes("ab"), hash_bytes("a"));
  EXPECT_NE(hash_bytes(std::string_view("a\0", 2)), hash_bytes("a"));
  EXPECT_NE(mix(1, 2), mix(2, 1));
}

TEST(Hash, TheQuickOneDependsOnEveryBitTheLengthAndTheSeed) {
  std::set<uint64_t> hashes;
  size_t count = 0;
  const auto add = [&](const std::string& bytes, uint64_t seed) {
    hashes.insert(quick_hash(bytes, seed));
    ++count;
  };
  for (size_t size = 0; size <= 50; ++size) {
    const std::string zeros(size, '\0');
    add(zeros, 0);
    add(zeros, 1);
    for (size_t bit = 0; bit < 8 * size; ++bit) {
      std::string flipped = zeros;
      flipped[bit / 8] = static_cast<char>(1 << (bit % 8));
      add(flipped, 0);
    }
  }
  EXPECT_EQ(hashes.size(), count);
}

TEST(Hash, ReadsEachLengthOfWordAsLittleEndian) {
  const char* const bytes = "\xf1\xf2\xf3\xf4\xf5\xf6\xf7\xf8";
  for (size_t count = 1; count <= 8; ++count) {
    EXPECT_EQ(little_endian_word(bytes, count),
              0xf8f7f6f5f4f3f2f1 & (UINT64_MAX >> (64 - 8 * count)));
  }
}

}  // namespace
}  // namespace seedbed
