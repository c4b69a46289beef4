// Stores and their union, without the command line.
#include "sim/explore/campaign/merge.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <sstream>
#include <string>

#include "sim/core/check.h"
#include "sim/explore/campaign/file_system.h"
#include "sim/explore/campaign/shard.h"
#include "sim/explore/expectation.h"
#include "sim/os/process/forked.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

// Each run has 10 events, and reaches `probe` once.
void add_runs(Store& store, SeedSlice seeds, const std::string& probe = "common") {
  store.join({{.scenario = "kv/calm", .text = "protocol: 'kv'", .revision = "r1"}});
  for (uint64_t i = 0; i < seeds.count; ++i) {
    store.add({.seed = seeds.first + i, .events = 10, .probes = {{probe, 1}}, .features = {i}});
  }
  store.end();
}

StoredHunt stored(SeedSlice seeds, const std::string& probe = "common") {
  const Shell shell;
  {
    Store store(shell.path("s"));
    add_runs(store, seeds, probe);
  }
  return read_last_hunt(shell.path("s"));
}

StoredHunt merged(const std::vector<StoredHunt>& hunts) {
  Merger merger;
  for (const StoredHunt& hunt : hunts) merger.add(hunt);
  return merger.take();
}

StoredHunt keep_in(const std::string& path, const StoredHunt& hunt) {
  merge_into(path, hunt, [](const auto&, const auto&) { return std::string(); });
  return read_last_hunt(path);
}

TEST(Slices, CoverTheRangeWithoutOverlap) {
  for (const uint64_t shards : {1, 2, 7, 1000}) {
    uint64_t next = 5;
    for (uint64_t number = 1; number <= shards; ++number) {
      const SeedSlice slice =
          slice_of({.first = 5, .count = 1003}, {.number = number, .of = shards});
      ASSERT_EQ(slice.first, next);
      ASSERT_LE(slice.count - 1003 / shards, 1u);
      next += slice.count;
    }
    EXPECT_EQ(next, 1008u);
  }
}

TEST(Slices, OfFreshSeedsNeverOverlap) {
  constexpr uint64_t kCount = uint64_t{1} << 30;
  for (uint64_t random = 1, i = 0; i < 1000; ++i, random = random * 6364136223846793005 + 1) {
    const uint64_t number = 1 + i * 100;
    const SeedSlice own = fresh_slice({.number = number, .of = kMaxShards}, kCount, random);
    EXPECT_GE(own.first, fresh_slice({.number = number, .of = kMaxShards}, kCount, 0).first);
    EXPECT_LT(own.last(), fresh_slice({.number = number + 1, .of = kMaxShards}, kCount, 0).first);
  }
}

TEST(Merger, AddsTheSumsAndFeaturesOfDisjointStores) {
  const ScenarioTotals totals = merged({stored({1, 10}), stored({11, 5})}).kept[0].totals;
  EXPECT_EQ(totals.runs(), 15u);
  EXPECT_EQ(totals.events, 150u);
  EXPECT_EQ(totals.features.spectrum().singletons, 5u);
  EXPECT_EQ(totals.features.spectrum().doubletons, 5u);
}

TEST(Merger, CountsNoSeedOfOverlappingStoresTwice) {
  const StoredHunt a = stored({1, 10});
  const StoredHunt b = stored({8, 6}, "rare");
  for (const StoredHunt& all :
       {merged({a, b}), merged({b, a, b, a}), merged({merged({a, b}), b})}) {
    const ScenarioTotals& totals = all.kept[0].totals;
    EXPECT_EQ(totals.runs(), 13u);
    EXPECT_EQ(totals.events, 100u);
    EXPECT_EQ(totals.runs_not_summed, 3u);
    EXPECT_EQ(count_of(totals.probes, "rare"), 6u) << "a probe that was reached stays reached";
    EXPECT_EQ(all.kept[0].parts.size(), 2u);
  }
}

TEST(Merger, ReplacesAnEarlierCopyOfAShardByALaterOne) {
  const Shell shell;
  keep_in(shell.path("all"), merged({stored({1, 4}), stored({101, 4})}));
  const ScenarioTotals totals = keep_in(shell.path("all"), stored({1, 9})).kept[0].totals;
  EXPECT_EQ(totals.events, 130u);
  EXPECT_EQ(totals.runs_not_summed, 0u);
}

TEST(Merger, LeavesAStoreInWhichHuntsGoOn) {
  const Shell shell;
  keep_in(shell.path("all"), stored({1, 10}));
  {
    Store store(shell.path("all"));
    add_runs(store, {6, 10});
  }
  EXPECT_EQ(read_last_hunt(shell.path("all")).kept[0].totals.events, 150u);
}

TEST(NetworkStore, IsRecognisedByTheTypeOfItsFileSystem) {
  EXPECT_EQ(network_file_system_name(0x6969), "NFS");
  EXPECT_EQ(network_file_system_name(0xffffffffff534d42), "SMB") << "f_type may be sign-extended";
  EXPECT_EQ(network_file_system_name(0xef53), "") << "ext4";
}

TEST(NetworkStore, HasNoWriteAheadLogEvenIfItHadOne) {
  const Shell shell;
  {
    Store local(shell.path("s"));
    add_runs(local, {1, 3});
    local.close();  // leaves its log, as a killed hunt does
  }
  std::filesystem::remove(shell.path("s-shm"));
  Store store(shell.path("s"), {.network = "NFS"});
  store.close();
  add_runs(store, {4, 3});
  EXPECT_FALSE(std::filesystem::exists(shell.path("s-wal")));
  EXPECT_FALSE(std::filesystem::exists(shell.path("s-shm")));
  EXPECT_EQ(read_last_hunt(shell.path("s")).kept[0].totals.runs(), 6u) << "read beside its writer";
}

TEST(NetworkStore, RefusesASecondWriterUntilTheFirstIsGone) {
  const Shell shell;
  const auto open_elsewhere = [&] {
    return *result_in_fork([&]() -> std::string {
      try {
        return Store(shell.path("s"), {.network = "NFS"}).path().empty() ? "" : "opened";
      } catch (const ConfigError& error) {
        return error.what();
      }
    });
  };
  {
    Store first(shell.path("s"), {.network = "NFS"});
    first.close();
    EXPECT_NE(open_elsewhere().find("a store on NFS can have only one writer"), std::string::npos);
  }
  EXPECT_EQ(open_elsewhere(), "opened");
}

TEST(NetworkStore, IsRefusedIfLocksAreLocal) {
  const std::string mounts =
      "40 1 0:52 / /home rw - nfs4 server:/home rw,vers=4.2,local_lock=none,addr=10.0.0.1\n"
      "41 1 0:53 / /old rw shared:7 - nfs server:/old rw,vers=3,nolock,addr=10.0.0.1\n";
  std::istringstream home(mounts), old(mounts);
  EXPECT_EQ(local_lock_option(home, "0:52"), "");
  const std::string option = local_lock_option(old, "0:53");
  EXPECT_EQ(option, "nolock");
  const Shell shell;
  EXPECT_THROW(Store(shell.path("s"), {.network = "NFS", .local_locks = option}), ConfigError);
  EXPECT_FALSE(std::filesystem::exists(shell.path("s")));
}

}  // namespace
}  // namespace seedbed
