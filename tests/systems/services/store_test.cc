#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/transaction.h"
#include "sim/core/hash.h"

namespace seedbed::services {
namespace {

Transaction transaction_for(uint64_t step) {
  const auto word = [&](uint64_t salt) { return std::to_string(mix(step, salt) % 20); };
  Transaction transaction;
  transaction.key = word(1);
  transaction.entry = {.status = Status::kRefused, .reason = word(2)};
  transaction.rows[word(3)] = static_cast<int64_t>(mix(step, 4) % 3) - 1;
  transaction.posts.resize(step % 2, {.work = word(5), .key = "k", .action = "a", .input = "i"});
  transaction.settled = {step / 3};
  transaction.token = step;
  transaction.heard = {{.key = word(6), .body = word(7)}};
  transaction.told[1 + mix(step, 8) % (step + 5)] = {.key = word(9), .body = word(10)};
  transaction.published = mix(step, 11) % (step + 1);
  return transaction;
}

TEST(StoreTest, ATransactionIsTheSameAfterItsRecord) {
  Transaction found;
  for (uint64_t step = 0; step < 20; ++step) {
    ASSERT_TRUE(decode(encode(transaction_for(step)), found));
    EXPECT_EQ(found, transaction_for(step));
  }
  EXPECT_FALSE(decode("nonsense", found));
}

TEST(StoreTest, ItsTablesAreRestoredFromItsCheckpoint) {
  PackedStore store;
  for (uint64_t step = 0; step < 300; ++step) {
    ASSERT_TRUE(store.take(kTransaction, encode(transaction_for(step))));
    PackedStore restored;
    ASSERT_TRUE(restored.restore(store.bytes()));
    ASSERT_EQ(store.rows(), restored.rows());
    ASSERT_EQ(store.inbox(), restored.inbox());
    ASSERT_EQ(store.heard(), restored.heard());
    ASSERT_EQ(store.told(), restored.told());
  }
}

TEST(StoreTest, ADraftReadsTheSameFromMapAndTable) {
  PackedStore store;
  for (uint64_t step = 0; step < 100; ++step) {
    ASSERT_TRUE(store.take(kTransaction, encode(transaction_for(step))));
    Rows rows;
    for (const auto& [row, value] : store.rows()) rows.emplace(row, value);
    Draft of_map(rows);
    Draft of_table(store);
    of_map.move("12", "7", 3);
    of_table.move("12", "7", 3);
    ASSERT_EQ(of_map.changed(), of_table.changed());
    ASSERT_EQ(of_map.sum("1"), of_table.sum("1"));
  }
}

}  // namespace
}  // namespace seedbed::services
