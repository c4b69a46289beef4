// How reports describe writes to a log.
#include "protocols/parts/storage/written.h"

#include <gtest/gtest.h>

#include "protocols/parts/storage/encoder.h"

namespace seedbed::storage {
namespace {

std::string in_words(uint8_t type, std::string_view payload) {
  return type == 1 ? "wrote " + std::string(payload) : "";
}

std::string first_write(const Batch& batch) {
  Encoder encoder({}, {.salt = 1, .segment_bytes = 1000});
  std::deque<Chunk> chunks;
  encoder.add(batch, chunks);
  const std::string bytes = chunks[0].bytes.take();
  return written({.kind = EventKind::kDurable, .name = "log/wal.1", .bytes = bytes}, in_words);
}

TEST(Written, NamesTheFirstRecordsAndCountsTheOthers) {
  Batch batch;
  batch.add(1, "a");
  batch.add(2, "nothing to tell");
  batch.add(1, "b");
  EXPECT_EQ(first_write(batch), "wrote a; wrote b");
  for (const char* more : {"c", "d", "e", "f"}) batch.add(1, more);
  EXPECT_EQ(first_write(batch), "wrote a; wrote b; wrote c; wrote d and 2 more");
}

TEST(Written, SaysNothingOfWhatIsNoBatch) {
  const std::string bytes(100, 'x');
  EXPECT_EQ(written({.kind = EventKind::kDurable, .bytes = bytes}, in_words), "");
}

}  // namespace
}  // namespace seedbed::storage
