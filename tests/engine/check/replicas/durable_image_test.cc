#include "sim/check/replicas/durable_image.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string_view>

namespace seedbed {
namespace {

void follow(DurableImage& image, DurableChange change, uint64_t file, std::string_view path,
            std::string_view bytes = {}) {
  const TraceEvent event{.kind = EventKind::kDurable,
                         .peer = NodeId{static_cast<uint32_t>(change)},
                         .id = file,
                         .name = path,
                         .bytes = bytes};
  image.apply(event);
  image.settle();
  image.free_deleted(event);
}

void replace_checkpoint(DurableImage& image, uint64_t file, std::string_view bytes) {
  follow(image, DurableChange::kWrite, file, "new", bytes);
  follow(image, DurableChange::kLink, file, "new");
  follow(image, DurableChange::kUnlink, file, "new");
  follow(image, DurableChange::kLink, file, "checkpoint");
}

TEST(DurableImage, FreesAReplacedFileAndKeepsTheRenamedOne) {
  DurableImage image;
  replace_checkpoint(image, 1, "first");
  replace_checkpoint(image, 2, "second");
  EXPECT_EQ(image.find("checkpoint")->bytes(), "second");
  // Bit rot can still write to the deleted file, which then begins empty.
  follow(image, DurableChange::kWrite, 1, "", "x");
  EXPECT_EQ(image.file(1).bytes(), "x");
}

}  // namespace
}  // namespace seedbed
