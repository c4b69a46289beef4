#include <set>

#include "tests/engine/world/fixture.h"

namespace seedbed {
namespace {

constexpr NodeId n1{1};
constexpr DiskOptions kKeepsEverything{.lose_unsynced = Ratio(), .lose_unsynced_name = Ratio()};
constexpr DiskOptions kLosesEverything{.lose_unsynced = Ratio(1, 1),
                                       .lose_unsynced_name = Ratio(1, 1)};

// Runs `first`, crashes the node once it is done, then runs `second` on what is left.
struct CrashingWorld : SmallWorld {
  explicit CrashingWorld(uint64_t seed = 1) : SmallWorld({}, seed) {}

  void crash_between(DiskOptions options, std::function<void(Disk&)> first,
                     std::function<void(Disk&)> second) {
    add(
        "n1",
        [this, first, second](Env& env) {
          if (number(env.incarnation()) == 1) {
            first(env.disk());
            env.sleep(1h);
          }
          second(env.disk());
          finished = true;
          scheduler.stop(RunEnd::kCompleted);
        },
        options);
    world.start(n1);
    at(5s, [this] {
      world.node(n1).crash();
      world.start(n1);
    });
    scheduler.run();
    EXPECT_TRUE(finished);
  }
  bool finished = false;
};

class DiskTest : public ::testing::Test, protected CrashingWorld {};

void must(Future<Nothing> future) { EXPECT_TRUE(future.await().ok()); }

TEST_F(DiskTest, ReadsWhatItWroteBeforeAnySync) {
  crash_between(
      kKeepsEverything,
      [](Disk& disk) {
        must(disk.write("log", 0, "hello"));
        must(disk.write("log", 5, " world"));
        EXPECT_EQ(*disk.read("log", 6, 100).await(), "world");
        EXPECT_EQ(disk.read("nothing", 0, 1).await().error(), Error::kNotFound);
      },
      [](Disk&) {});
}

TEST_F(DiskTest, LosesUnsyncedWritesAtACrashAndKeepsSyncedOnes) {
  crash_between(
      kLosesEverything,
      [](Disk& disk) {
        must(disk.write("log", 0, "durable"));
        must(disk.sync("log"));
        must(disk.sync_directory(""));
        must(disk.write("log", 7, " gone"));
      },
      [](Disk& disk) { EXPECT_EQ(*disk.read("log", 0, 100).await(), "durable"); });
  EXPECT_EQ(world.disk_faults().lost_writes, 1u);
}

TEST_F(DiskTest, LosesAFileWhoseDirectoryWasNotSynced) {
  crash_between(
      kLosesEverything,
      [](Disk& disk) {
        must(disk.write("log", 0, "durable"));
        must(disk.sync("log"));
      },
      [](Disk& disk) { EXPECT_EQ(disk.read("log", 0, 9).await().error(), Error::kNotFound); });
  EXPECT_EQ(world.disk_faults().lost_names, 1u);
}

TEST_F(DiskTest, RenamesAtomicallyAndDurablyAfterADirectorySync) {
  const auto write_both = [](Disk& disk) {
    must(disk.write("a", 0, "old"));
    must(disk.write("b", 0, "new"));
    must(disk.sync("a"));
    must(disk.sync("b"));
    must(disk.sync_directory(""));
    must(disk.rename("b", "a"));
  };
  crash_between(kLosesEverything, write_both, [](Disk& disk) {
    EXPECT_EQ(*disk.read("a", 0, 9).await(), "old");
    EXPECT_EQ(*disk.read("b", 0, 9).await(), "new");
    must(disk.rename("b", "a"));
    must(disk.sync_directory(""));
    EXPECT_EQ(*disk.list().await(), std::vector<std::string>{"a"});
  });
}

TEST_F(DiskTest, CompletesOperationsInOrderAndASyncCoversWhatCameBefore) {
  crash_between(
      kLosesEverything,
      [](Disk& disk) {
        auto first = disk.write("log", 0, "one");
        auto second = disk.sync("log");
        auto third = disk.write("log", 3, "two");
        must(disk.sync_directory(""));
        EXPECT_TRUE(first.ready() && second.ready() && third.ready());
      },
      [](Disk& disk) { EXPECT_EQ(*disk.read("log", 0, 99).await(), "one"); });
}

TEST_F(DiskTest, TruncatesDurablyOnlyAfterASync) {
  crash_between(
      kLosesEverything,
      [](Disk& disk) {
        must(disk.write("log", 0, "abcdef"));
        must(disk.sync("log"));
        must(disk.sync_directory(""));
        must(disk.truncate("log", 2));
        EXPECT_EQ(*disk.read("log", 0, 9).await(), "ab");
      },
      [](Disk& disk) { EXPECT_EQ(*disk.read("log", 0, 9).await(), "abcdef"); });
}

TEST_F(DiskTest, DurableEventsTellTheWholeDurableState) {
  std::string content;
  crash_between(
      {},
      [](Disk& disk) {
        for (uint64_t i = 0; i < 20; ++i) {
          must(disk.write("log", i * 3000, std::string(3000, static_cast<char>('a' + i))));
          if (i == 0) must(disk.sync_directory(""));
          if (i % 7 == 0) must(disk.sync("log"));
        }
      },
      [&](Disk& disk) { content = *disk.read("log", 0, 100'000).await(); });
  std::string image;
  for (const KeptEvent& event : kept.events) {
    if (event.kind != EventKind::kDurable) continue;
    if (event.peer != NodeId{static_cast<uint32_t>(DurableChange::kWrite)}) continue;
    image.resize(std::max(image.size(), event.value + event.bytes.size()));
    image.replace(event.value, event.bytes.size(), event.bytes);
  }
  EXPECT_GE(image.size(), 45'000u);
  EXPECT_EQ(image, content);
}

// Over many seeds an unsynced write of four sectors is kept, lost, cut off and torn in every way.
TEST(DiskCrash, LeavesAnySubsetOfTheSectorsOfAnUnsyncedWrite) {
  std::set<std::string> outcomes;
  for (uint64_t seed = 1; seed <= 600; ++seed) {
    CrashingWorld crashing(seed);
    crashing.crash_between(
        {.lose_unsynced_name = Ratio()},
        [](Disk& disk) { must(disk.write("f", 0, std::string(4 * SimDisk::kSector, 'x'))); },
        [&](Disk& disk) {
          const std::string content = *disk.read("f", 0, 4 * SimDisk::kSector).await();
          std::string sectors;
          for (size_t at = 0; at < content.size(); at += SimDisk::kSector) {
            sectors += content[at] == 'x' ? 'x' : '-';
          }
          outcomes.insert(sectors);
        });
  }
  // A lost tail leaves a shorter file: 16 subsets, by the last sector that was kept.
  EXPECT_EQ(outcomes.size(), 16u);
}

}  // namespace
}  // namespace seedbed
