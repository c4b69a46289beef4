// The cache as the testbed runs it.
#include <gtest/gtest.h>

#include <string>

#include "protocols/cache/spec.h"
#include "protocols/raft/spec.h"
#include "protocols/redis_cluster/spec.h"
#include "tests/composed.h"

namespace seedbed::cache {
namespace {

class CacheTest : public ComposedTest {
 protected:
  CacheTest() : ComposedTest({spec(), raft::spec(), redis_cluster::spec()}) {}
};

std::string strategy(const std::string& name) {
  return "component[cache].options.strategy=" + name;
}

TEST_F(CacheTest, AServerOfAnotherComponentReadsItsWrites) {
  for (const std::string name : {"CACHE_ASIDE", "WRITE_THROUGH", "WRITE_BEHIND"}) {
    expect_script_passes("cache", {strategy(name)}, [](Env& env, ComponentClient& cache) {
      env.sleep(1s);
      const auto get = [&] { return cache.perform(Operation::get("cart")); };
      INVARIANT(get() == Response::absent(), "a new key has a value");
      for (const char* value : {"apples", "", "pears"}) {
        INVARIANT(cache.perform(Operation::put("cart", value)).ok(), "a put failed");
        INVARIANT(get() == Response::found(value), "a get missed the put of '{}'", value);
      }
      INVARIANT(cache.perform(Operation::erase("cart")).ok(), "a delete failed");
      INVARIANT(get() == Response::absent(), "a get missed the delete");
      INVARIANT(cache.perform(Operation::append("cart", "x")).outcome == Outcome::kFail,
                "an append did not fail");
    });
  }
}

TEST_F(CacheTest, MostLookupsHitAndWriteThroughLoadsEachKeyOnce) {
  const auto run = [&](const std::string& name) {
    return runner.run(load("cache/calm", {"component[cache].workload.kind=lookup", strategy(name)}),
                      1);
  };
  const RunResult aside = run("CACHE_ASIDE");
  EXPECT_GT(times_reached(aside, "cache:cache.hit"), 4 * times_reached(aside, "cache:cache.miss"));
  EXPECT_GT(times_reached(aside, "cache:cache.miss"), 6U);
  EXPECT_LE(times_reached(run("WRITE_THROUGH"), "cache:cache.miss"), 6U);
}

TEST_F(CacheTest, WriteBehindLosesItsBufferAtACrash) {
  EXPECT_NE(first_seed_with(load("cache/write_behind"), "cache:WritesStored",
                            CheckStatus::kExpectedWeakness, "CACHE-W1", 20),
            0U);
}

TEST_F(CacheTest, AWriteThatTheStoreLosesIsAWeakness) {
  EXPECT_NE(first_seed_with(load("cache/on_redis_cluster"), "cache:ReadYourWrites",
                            CheckStatus::kExpectedWeakness, "CACHE-W2", 100),
            0U);
}

TEST_F(CacheTest, TheWeaknessesDoNotAbsorbAPlantedBug) {
  for (const char* name : {"cache/write_behind", "cache/on_redis_cluster"}) {
    Scenario scenario = load(name, {strategy("CACHE_ASIDE")});
    set_mutant(scenario, "cache.negative-entry-stays");
    EXPECT_NE(first_seed_with(scenario, "cache:BoundedStaleness", CheckStatus::kViolation, "", 20),
              0U)
        << name;
  }
  Scenario scenario = load("cache/write_behind", {"component[store].workload.attempts=1"});
  set_mutant(scenario, "cache.flush-not-retried");
  EXPECT_NE(first_seed_with(scenario, "cache:WritesStored", CheckStatus::kViolation, "", 20), 0U);
}

TEST_F(CacheTest, AnIgnoredInvalidationIsNoticedAlthoughTheLogCoversForIt) {
  Scenario scenario = load("cache/calm", {strategy("CACHE_ASIDE")});
  set_mutant(scenario, "cache.ignores-invalidation");
  EXPECT_EQ(first_seed_with(scenario, "cache:WritesInvalidate", CheckStatus::kViolation, "", 1),
            1U);
}

TEST_F(CacheTest, AScenarioWithoutAStoreIsRefused) {
  try {
    parse_scenario("protocol: 'cache' workload { kind: 'lookup' }", "test", "test", protocols);
    ADD_FAILURE() << "it was accepted";
  } catch (const ConfigError& error) {
    EXPECT_NE(std::string(error.what()).find("cache needs a store"), std::string::npos);
  }
  EXPECT_THROW(load("cache/calm", {"component[store].workload.kind=bank"}), ConfigError);
}

}  // namespace
}  // namespace seedbed::cache
