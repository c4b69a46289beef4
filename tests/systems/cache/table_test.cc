#include "protocols/cache/core/table.h"

#include <gtest/gtest.h>

#include <string>

namespace seedbed::cache {
namespace {

class TableTest : public ::testing::Test {
 protected:
  TableTest() { table.catch_up(log, now); }

  wire::Lookup::Result look_up(const std::string& key, uint64_t min_version = 0) {
    last = table.lookup(key, min_version, now);
    return last.result();
  }
  static wire::Item item(uint64_t version) { return item_of({version, "value", {}}); }
  void load(const std::string& key, uint64_t version) {
    ASSERT_EQ(look_up(key), wire::Lookup::LEASE);
    table.fill(key, last.lease(), item(version), now);
  }
  // The log keeps two keys.
  void commit(const std::string& key) { log.append({key, "value", {1, log.version + 1}}, 2); }
  void pass(Duration time) { table.catch_up(log, now += time); }

  NodeTime now{};
  Log log;
  Table table{{.capacity = 2, .ttl = 10s, .lease = 100ms, .max_staleness = 800ms}};
  wire::Lookup::Response last;
};

TEST_F(TableTest, ASecondReaderWaitsUntilTheLeaseExpires) {
  EXPECT_EQ(look_up("a"), wire::Lookup::LEASE);
  const uint64_t first = last.lease();
  EXPECT_EQ(look_up("a"), wire::Lookup::WAIT);
  now += 100ms;
  EXPECT_EQ(look_up("a"), wire::Lookup::LEASE);
  table.fill("a", first, item(0), now);
  EXPECT_EQ(look_up("a"), wire::Lookup::WAIT);
}

TEST_F(TableTest, AnInvalidationFromTheLogPreventsAStaleSet) {
  look_up("a");
  commit("a");
  pass(1ms);
  table.fill("a", last.lease(), item(0), now);
  EXPECT_EQ(look_up("a"), wire::Lookup::LEASE);
}

TEST_F(TableTest, AnEntryThatHasTheWriteSurvivesItsInvalidation) {
  commit("a");
  load("a", 1);
  pass(1ms);
  EXPECT_EQ(look_up("a"), wire::Lookup::HIT);
  EXPECT_EQ(look_up("a", /*min_version=*/2), wire::Lookup::LEASE);
}

TEST_F(TableTest, AnUpdateBehindTheLogIsNotCached) {
  commit("a");
  commit("a");
  pass(1ms);
  table.update("a", item(1), now);
  EXPECT_EQ(look_up("a"), wire::Lookup::LEASE);
  table.update("a", item(2), now);
  EXPECT_EQ(look_up("a"), wire::Lookup::HIT);
}

TEST_F(TableTest, OnlyAGapInTheLogClearsOtherKeys) {
  load("a", 0);
  for (int i = 0; i < 2; ++i) commit("b");
  pass(1ms);
  EXPECT_EQ(look_up("a"), wire::Lookup::HIT);
  for (int i = 0; i < 3; ++i) commit("b");
  pass(1ms);
  EXPECT_EQ(look_up("a"), wire::Lookup::LEASE);
}

TEST_F(TableTest, AShardThatIsBehindIsBypassedUntilItCatchesUp) {
  load("a", 0);
  now += 800ms;
  EXPECT_EQ(look_up("a"), wire::Lookup::BYPASS);
  pass(1ms);
  EXPECT_EQ(look_up("a"), wire::Lookup::HIT);
}

TEST_F(TableTest, EvictsTheLeastRecentlyUsedAndExpiresTheRest) {
  load("a", 0);
  load("b", 0);
  look_up("a");
  load("c", 0);
  EXPECT_EQ(look_up("b"), wire::Lookup::LEASE);
  pass(8s);
  EXPECT_EQ(look_up("a"), wire::Lookup::HIT);
  pass(2s);
  EXPECT_EQ(look_up("a"), wire::Lookup::LEASE);
}

}  // namespace
}  // namespace seedbed::cache
