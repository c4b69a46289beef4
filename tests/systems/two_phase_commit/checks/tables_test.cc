#include "protocols/two_phase_commit/checks/tables.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <vector>

#include "sim/core/hash.h"

namespace seedbed::two_phase_commit {
namespace {

// Most numbers are near the latest. Some are far ahead and reached later; some are never reached.
uint64_t number_at(uint64_t step) {
  const uint64_t kind = mix(1, step) % 20;
  if (kind == 0) return ~(mix(2, step) % 4);
  if (kind == 1) return 1500 + mix(2, step) % 4;
  return step / 2 + mix(2, step) % 30;
}

TxnId id_at(uint64_t step) {
  return {.coordinator = NodeId{static_cast<uint32_t>(mix(3, step) % 2)},
          .incarnation = mix(4, step) % 2,
          .n = number_at(step)};
}

TEST(ByTxn, HoldsWhatAMapHolds) {
  ByTxn<uint64_t> table;
  std::map<TxnId, uint64_t> map;
  for (uint64_t step = 0; step < 4000; ++step) {
    ASSERT_EQ(table.get(id_at(step)), map[id_at(step)]) << step;
    table[id_at(step)] = map[id_at(step)] = step;
  }
  for (const auto& [id, step] : map) ASSERT_EQ(table.get(id), step);
}

TEST(ByMessage, HoldsWhatAMapHolds) {
  ByMessage<uint64_t> table;
  std::map<uint64_t, uint64_t> map;
  for (uint64_t step = 0; step < 4000; ++step) {
    const uint64_t message = number_at(step);
    ASSERT_EQ(table.find(message) != nullptr, map.contains(message)) << step;
    ASSERT_EQ(table[message] += step, map[message] += step) << step;
  }
}

TEST(TxnLog, HasTheEntriesOfEachTransactionTheLastFirst) {
  TxnLog<uint64_t> log;
  std::map<TxnId, std::vector<uint64_t>> map;
  for (uint64_t step = 0; step < 1000; ++step) {
    log.add(id_at(step), step);
    map[id_at(step)].push_back(step);
  }
  for (const auto& [id, steps] : map) {
    std::vector<uint64_t> found;
    log.for_each(id, [&](uint64_t step) { found.insert(found.begin(), step); });
    ASSERT_EQ(found, steps);
    ASSERT_EQ(*log.find(id, [](uint64_t) { return true; }), steps.back());
  }
}

TEST(InThisLife, ForgetsWhatOneMachineHasDone) {
  const TxnId id = id_at(0);
  InThisLife<uint32_t> rounds;
  EXPECT_TRUE(rounds.insert(NodeId{1}, id, 0));
  EXPECT_TRUE(rounds.insert(NodeId{1}, id, 1));
  EXPECT_TRUE(rounds.insert(NodeId{2}, id, 0));
  EXPECT_FALSE(rounds.insert(NodeId{1}, id, 0));
  rounds.forget(NodeId{1});
  EXPECT_TRUE(rounds.insert(NodeId{1}, id, 0));
  EXPECT_FALSE(rounds.contains(NodeId{1}, id, 1));
  EXPECT_TRUE(rounds.contains(NodeId{2}, id, 0));
}

}  // namespace
}  // namespace seedbed::two_phase_commit
