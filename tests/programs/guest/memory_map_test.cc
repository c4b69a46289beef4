#include "sim/os/supervisor/trace/memory_map.h"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "sim/os/supervisor/trace/code_mappings.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

std::vector<MemoryRegion> regions_in(const std::string& text) {
  std::istringstream lines(text);
  return parse_memory_map(lines);
}

TEST(MemoryMap, ReadsEachFieldAndEachKindOfName) {
  const std::vector<MemoryRegion> regions = regions_in(
      "35b1a1f000-35b1a20000 r-xs 0001f000 fd:02 135522  /srv/two  spaces: x (deleted)\n"
      "35b1a21000-35b1a22000 rw-p 00000000 00:00 0 \n"
      "35b1a22000-35b1a23000 ---p 00000000 00:00 0\n"
      "ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0   [anon:a/b c]\n");
  ASSERT_EQ(regions.size(), 4);
  const MemoryRegion& file = regions[0];
  EXPECT_EQ(file.begin, 0x35b1a1f000);
  EXPECT_EQ(file.size(), 0x1000);
  EXPECT_EQ(file.permissions, "r-xs");
  EXPECT_EQ(file.offset, 0x1f000);
  EXPECT_EQ(file.device, "fd:02");
  EXPECT_EQ(file.inode, 135522);
  EXPECT_EQ(file.name, "/srv/two  spaces: x (deleted)");
  EXPECT_TRUE(file.is_deleted());
  EXPECT_EQ(regions[1].name, "");
  EXPECT_EQ(regions[2].name, "");
  EXPECT_EQ(regions[3].end, 0xffffffffff601000);
  EXPECT_EQ(regions[3].name, "[anon:a/b c]");
}

TEST(MemoryMap, GivesEachRegionItsOwnSizesAndFlags) {
  const std::vector<MemoryRegion> regions = regions_in(
      "00e03000-00e24000 rw-p 00000000 00:00 0    [heap]\n"
      "Pss:                  12 kB\nPss_Dirty:            99 kB\nAnonymous:            16 kB\n"
      "Swap:                  4 kB\nSwapPss:              99 kB\nVmFlags: rd wr dc \n"
      "00e24000-011f7000 rw-s 00000000 00:01 7    /dev/zero (deleted)\n"
      "Pss:                   8 kB\nAnonymous:             0 kB\nVmFlags: rd wr sh \n");
  ASSERT_EQ(regions.size(), 2);
  EXPECT_EQ(regions[0].anonymous_bytes, 20 << 10);
  EXPECT_TRUE(regions[0].has("dc") && !regions[0].has("sh") && regions[1].has("sh"));
  EXPECT_EQ(anonymous_share_of(regions), 12 << 10);
}

TEST(MemoryMap, CodeHasThePathOfItsFileUntilThatIsDeleted) {
  std::string path = std::filesystem::canonical(testing::TempDir()) / "some code: XXXXXX";
  const int file = mkstemp(path.data());
  void* const code = mmap(nullptr, kPageBytes, PROT_READ | PROT_EXEC, MAP_PRIVATE, file, 0);
  close(file);
  const auto path_of_code = [&]() -> std::string {
    for (const CodeMapping& mapping : code_mappings_of(getpid())) {
      if (mapping.contains(reinterpret_cast<Address>(code))) return mapping.path;
    }
    return "not mapped";
  };
  EXPECT_EQ(path_of_code(), path);
  unlink(path.c_str());
  EXPECT_EQ(path_of_code(), "");
  munmap(code, kPageBytes);
}

}  // namespace
}  // namespace seedbed::guest
