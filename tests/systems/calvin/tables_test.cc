// Compares the core's optimized data structures with their plain equivalents.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/core/executor.h"
#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/lock_manager.h"
#include "protocols/calvin/core/partitioning.h"
#include "sim/core/hash.h"

namespace seedbed::calvin {
namespace {

TEST(FlatMap, HoldsWhatAMapHolds) {
  FlatMap<uint64_t, std::string> flat;
  std::map<uint64_t, std::string> map;
  for (uint64_t step = 0; step < 5000; ++step) {
    const uint64_t name = step / 10 + mix(1, step) % 40;
    const uint64_t act = mix(2, step) % 32;
    if (act == 0) {
      flat.erase_before(flat.lower_bound(name));
      map.erase(map.begin(), map.lower_bound(name));
    } else if (act == 1) {
      const auto goes = [&](const auto& entry) { return entry.first % 3 == name % 3; };
      flat.erase_if(goes);
      std::erase_if(map, goes);
    } else if (act == 2) {
      const auto copy = flat;
      ASSERT_EQ(copy, flat);
      flat = copy;
    } else if (act < 16) {
      ASSERT_EQ(flat.contains(name), map.contains(name));
      if (map.erase(name) > 0) flat.erase(flat.find(name));
    } else {
      flat[name] += "x";
      map[name] += "x";
    }
    using Entries = std::vector<std::pair<uint64_t, std::string>>;
    ASSERT_EQ(Entries(flat.begin(), flat.end()), Entries(map.begin(), map.end())) << step;
    ASSERT_EQ(flat.empty(), map.empty());
  }
}

Footprint footprint_at(uint64_t step) {
  const auto key = [&](uint64_t which) { return "k" + std::to_string(mix(which, step) % 8); };
  return {.reads = {key(1), key(2)}, .writes = {key(3)}};
}

TEST(LockManager, IsTheSameWhateverWasLockedBefore) {
  LockManager used{Rules()};
  for (Epoch epoch = 1; epoch <= 3000; ++epoch) {
    used.request({.epoch = epoch}, {.reads = {}, .writes = {std::to_string(epoch)}});
    ASSERT_EQ(used.take_next_granted(), TxnId{.epoch = epoch});
    used.release({.epoch = epoch});
  }
  LockManager fresh{Rules()};
  fresh.request({.epoch = 3001}, footprint_at(0));
  EXPECT_NE(used, fresh);
  used.request({.epoch = 3001}, footprint_at(0));
  EXPECT_EQ(used, fresh);
  EXPECT_EQ(used.fingerprint(), fresh.fingerprint());
}

TEST(LockManager, LocksOnlyTheKeysOfThePartition) {
  const Partition self{1};
  LockManager told{Rules()};
  LockManager given{Rules()};
  for (Epoch epoch = 1; epoch <= 200; ++epoch) {
    const Footprint all = footprint_at(epoch);
    told.request({.epoch = epoch}, all, self, 2);
    given.request({.epoch = epoch},
                  {.reads = keys_in(all.reads, self, 2), .writes = keys_in(all.writes, self, 2)});
    if (epoch > 3) {
      told.release({.epoch = epoch - 3});
      given.release({.epoch = epoch - 3});
    }
    ASSERT_EQ(told, given) << epoch;
    ASSERT_EQ(told.take_granted(), given.take_granted()) << epoch;
  }
}

TEST(Executor, ReturnsItsInitialCheckpointInBothForms) {
  Checkpoint checkpoint{.epoch = 20, .order = 7, .data = {{"x", "1"}, {"y", ""}}, .shared = {}};
  for (Epoch epoch = 1; epoch <= checkpoint.epoch; ++epoch) {
    Reads& reads = checkpoint.shared[{.epoch = epoch, .partition = Partition{1}, .index = 2}];
    reads.order = mix(4, epoch);
    const Footprint footprint = footprint_at(epoch);
    for (const std::string& key : footprint.reads) {
      reads.values[key] = epoch % 3 == 0 ? std::nullopt : Value(key);
    }
  }
  const Executor executor({}, checkpoint);
  EXPECT_EQ(executor.checkpoint(), checkpoint);
  EXPECT_EQ(executor.encoded_checkpoint().bytes, encode(checkpoint));
  EXPECT_EQ(executor.encoded_checkpoint().state,
            (State{.epoch = 20, .hash = hash_of(checkpoint.data)}));
  for (const auto& [id, reads] : checkpoint.shared) EXPECT_EQ(executor.shared(id), reads);
}

}  // namespace
}  // namespace seedbed::calvin
