#include "protocols/isolation/version_store.h"

#include <gtest/gtest.h>

#include "protocols/isolation/records.h"
#include "tests/random.h"

namespace seedbed::isolation {
namespace {

TEST(VersionStore, ShowsEachKeyAsItWasAtThatMoment) {
  VersionStore store;
  store.install(3, {{"x", "1"}});
  store.install(5, {{"x", "2"}, {"y", "9"}});
  EXPECT_EQ(store.read("x", 2), std::nullopt);
  EXPECT_EQ(store.read("x", 3), "1");
  EXPECT_EQ(store.read("x", 4), "1");
  EXPECT_EQ(store.read("x", 5), "2");
  EXPECT_EQ(store.read("y", 4), std::nullopt);
  EXPECT_EQ(store.written("x"), 5u);
  EXPECT_EQ(store.written("z"), 0u);
  EXPECT_EQ(store.latest(), 5u);
}

TEST(VersionStore, HasAPlaceForWhatComesLate) {
  VersionStore store;
  store.install(5, {{"x", "2"}});
  store.install(3, {{"x", "1"}});
  EXPECT_EQ(store.read("x", 4), "1");
  EXPECT_EQ(store.read("x", 5), "2");
  EXPECT_EQ(store.latest(), 5u);
}

TEST(VersionStore, ForgetsWhatNobodyCanSeeAnyMore) {
  VersionStore store;
  for (Stamp at = 1; at <= 9; ++at) store.install(at, {{"x", std::to_string(at)}});
  store.forget_before(7);
  EXPECT_EQ(store.versions(), 3u);
  EXPECT_EQ(store.read("x", 7), "7");
  store.forget_before(9);
  EXPECT_EQ(store.versions(), 1u);
  EXPECT_EQ(store.read("x", 9), "9");
}

TEST(VersionStore, ForgetsAKeyOnceNobodySeesThatItHadAValue) {
  VersionStore store;
  store.install(1, {{"x", "1"}});
  store.install(2, {{"x", std::nullopt}});
  store.forget_before(1);
  EXPECT_EQ(store.read("x", 1), "1");
  EXPECT_EQ(store.read("x", 2), std::nullopt);
  store.forget_before(2);
  EXPECT_EQ(store.versions(), 0u);
}

// A store that forgets shows the same as one that keeps everything, from the oldest moment on that
// may be asked for.
TEST(VersionStore, ShowsTheSameWhateverItForgets) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    Random random(seed);
    VersionStore keeps;
    VersionStore forgets;
    Stamp oldest = 0;
    for (Stamp at = 1; at <= 60; ++at) {
      const std::string key(1, static_cast<char>('a' + random.below(4)));
      const bool erases = random.below(3) == 0;
      const Writes writes = {{key, erases ? Value() : std::to_string(at)}};
      keeps.install(at, writes);
      forgets.install(at, writes);
      if (random.below(4) == 0) {
        oldest += random.below(at - oldest + 1);
        forgets.forget_before(oldest);
      }
      for (const char* other : {"a", "b", "c", "d"}) {
        const Stamp when = oldest + random.below(at - oldest + 1);
        ASSERT_EQ(forgets.read(other, when), keeps.read(other, when)) << other << " at " << when;
        // Whether somebody has written it since then.
        ASSERT_EQ(forgets.written(other) > when, keeps.written(other) > when);
      }
      ASSERT_EQ(forgets.values(), keeps.values());
    }
  }
}

TEST(Records, AreTheSameAfterTheirBytes) {
  const Committed record{.life = 3, .n = 8, .writes = {{"x", "1"}, {"y", std::nullopt}}};
  EXPECT_EQ(decode_committed(encode(record)), record);
  EXPECT_EQ(decode_values(encode(record.writes)), record.writes);
  EXPECT_FALSE(decode_committed(encode(record) + "!").has_value());
  EXPECT_FALSE(decode_values("no values").has_value());
}

}  // namespace
}  // namespace seedbed::isolation
