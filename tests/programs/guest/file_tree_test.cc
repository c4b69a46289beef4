// A node's private view of the host's files.
#include "sim/os/supervisor/file_tree.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "sim/os/supervisor/trace/ticker.h"
#include "tests/shell/shell.h"

namespace seedbed::guest {
namespace {

// The ticks come so often that many of them arrive while a copy is in the kernel.
TEST(FileTree, CopiesAFileOfTheHostAlthoughTicksInterruptTheCopy) {
  const Shell shell;
  shell.write("file", "old\n");
  const Ticker ticker(std::chrono::microseconds(100));
  for (int round = 0; round < 500; ++round) {
    FileTree tree;
    Location file = tree.resolve(shell.path("file"), Follow::kYes, {});
    ASSERT_NO_THROW(tree.make_private(file)) << "round " << round;
    ASSERT_EQ(std::filesystem::file_size(file.host_path()), 4U);
  }
}

}  // namespace
}  // namespace seedbed::guest
