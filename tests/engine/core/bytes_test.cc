#include "sim/core/bytes.h"

#include <gtest/gtest.h>

namespace seedbed {
namespace {

TEST(ByteWriter, WritesTheLowestByteFirst) {
  ByteWriter out;
  out.u8(1);
  out.u32(0);
  out.u64(0x0d0c0b0a09080706);
  out.patch_u32(1, 0x05040302);
  EXPECT_EQ(out.take(), "\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c\x0d");
  EXPECT_EQ(out.bytes(), "");
}

TEST(ByteWriter, KeepsWhatItHasWhereverItGrows) {
  for (size_t size = 0; size < 500; ++size) {
    const std::string text(size, 'x');
    ByteWriter out;
    out.string(text);
    out.u64(size);
    out.raw(out.bytes());
    ByteReader in(out.bytes());
    for (int copy = 0; copy < 2; ++copy) {
      EXPECT_EQ(in.string(), text);
      EXPECT_EQ(in.u64(), size);
    }
    EXPECT_TRUE(in.finished());
  }
}

TEST(ByteWriter, BeginsAnewAfterAMove) {
  ByteWriter out;
  out.raw("first");
  const ByteWriter moved = std::move(out);
  out.raw("next");  // NOLINT(bugprone-use-after-move)
  EXPECT_EQ(moved.bytes(), "first");
  EXPECT_EQ(out.bytes(), "next");
}

TEST(ByteReader, GivesZerosBehindTheEnd) {
  ByteReader in("abc");
  EXPECT_EQ(in.u32(), 0u);
  EXPECT_EQ(in.u8(), 0u);
  EXPECT_FALSE(in.ok());
}

}  // namespace
}  // namespace seedbed
