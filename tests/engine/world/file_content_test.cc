#include "sim/world/file_content.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/random.h"

namespace seedbed {
namespace {

void put(std::string& content, size_t offset, const std::string& bytes) {
  content.resize(std::max(content.size(), offset + bytes.size()));
  content.replace(offset, bytes.size(), bytes);
}

TEST(FileContent, KeepsTheBytesOfAFileThatOnlyGrowsOnce) {
  FileContent content;
  content.write(0, "abc");
  content.write_durable(0, "ab");
  content.write(3, "d");
  EXPECT_EQ(content.durable(), "ab");
  EXPECT_EQ(content.durable().data(), content.cached().data());
}

TEST(FileContent, IsAsTwoStringsWouldBe) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    FileContent content;
    std::string cached;
    std::string durable;
    for (int step = 0; step < 30; ++step) {
      std::string bytes = random.bytes(random.below(5));
      size_t at = random.below(cached.size() + 3);
      const bool appends = random.chance(700);
      const uint64_t what = random.below(9);
      if (what < 3) {
        if (appends) at = cached.size();
        content.write(at, bytes);
        put(cached, at, bytes);
      } else if (what < 6) {
        if (appends) at = durable.size();
        if (at < cached.size() && random.chance(800)) bytes = cached.substr(at, bytes.size());
        content.write_durable(at, bytes);
        put(durable, at, bytes);
      } else if (what == 6) {
        content.resize(at);
        cached.resize(at);
      } else if (what == 7) {
        content.resize_durable(at);
        durable.resize(at);
      } else {
        content.lose_cache();
        cached = durable;
      }
      ASSERT_EQ(content.cached(), cached) << "seed " << seed;
      ASSERT_EQ(content.durable(), durable) << "seed " << seed;
    }
  }
}

}  // namespace
}  // namespace seedbed
