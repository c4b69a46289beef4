// Compares incremental tracking of counters with recomputing from scratch.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "protocols/crdt_counter/counter_table.h"
#include "protocols/crdt_counter/counters.h"
#include "protocols/crdt_counter/crdt_counter.pb.h"
#include "protocols/crdt_counter/delta.h"
#include "protocols/crdt_counter/invariants_tallies.h"
#include "tests/random.h"

namespace seedbed::crdt_counter {
namespace {

constexpr uint64_t kSeeds = 50;
constexpr int kSteps = 60;

// Draws small counts under few keys, so that they often collide.
class Dice {
 public:
  explicit Dice(uint64_t seed) : random_(seed) {}

  uint64_t draw(uint64_t below) { return random_.below(below); }
  std::string key() { return std::string(1, static_cast<char>('a' + draw(6))); }
  PNCounter counter() {
    PNCounter counter;
    for (uint64_t parts = draw(4); parts > 0; --parts) {
      const NodeId replica = node();
      const uint64_t count = draw(5);
      const uint64_t what = draw(3);
      if (what == 0) counter.increment(replica, count);
      if (what == 1) counter.decrement(replica, count);
      if (what == 2 && count > 0) counter.give(replica, node(), count);
    }
    return counter;
  }

 private:
  NodeId node() { return NodeId{static_cast<uint32_t>(1 + draw(3))}; }

  Random random_;
};

StateReport report_of(const Counters& counters) {
  StateReport report;
  store(counters, report.mutable_counters());
  return report;
}

TEST(CounterTable, ReportsSavesAndMeasuresAsPlainCountersDo) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Rules rules(seed % 2 == 0 ? Mutant::kNone : Mutant::kRightsTwice);
    Dice dice(seed);
    CounterTable table;
    Counters plain;
    for (int step = 0; step < kSteps; ++step) {
      const Counters told{{dice.key(), dice.counter()}};
      const PNCounter* mine = table.find(told.begin()->first);
      const bool foreseen = mine == nullptr || is_news(report_of(told).counters(0), *mine, rules);
      CounterTable theirs;
      theirs.merge(told);
      const bool news = step % 2 == 0 ? table.merge(told, rules) : table.merge(theirs, rules);
      ASSERT_EQ(news, merge(plain, told, rules)) << "seed " << seed;
      ASSERT_EQ(news, foreseen) << "seed " << seed;
      ASSERT_EQ(table.bytes(), bytes_of(plain)) << "seed " << seed;
      const std::string bytes = report_of(plain).SerializeAsString();
      ASSERT_EQ(table.report().SerializeAsString(), bytes) << "seed " << seed;
      StoredPieces pieces;
      table.store(pieces.mutable_counters());
      ASSERT_EQ(pieces.SerializeAsString(), bytes) << "seed " << seed;
    }
  }
}

TEST(CounterTable, IsGossipedAsWhatLiesBeyondTheConfirmed) {
  constexpr NodeId kPeer{2};
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    Dice dice(seed);
    DeltaGossip news(Incarnation{1}, Rules());
    CounterTable table;
    Counters plain;
    Counters confirmed;
    Gossip gossip;
    for (int step = 0; step < kSteps; ++step) {
      for (uint64_t changes = dice.draw(4); changes > 0; --changes) {
        const Counters told{{dice.key(), dice.counter()}};
        table.merge(told);
        merge(plain, told);
      }
      news.to_shared(kPeer, table.snapshot(), &gossip);
      ASSERT_EQ(counters_from(gossip.counters()), beyond(plain, confirmed)) << "seed " << seed;
      Gossip answer;
      answer.set_confirms(gossip.number());
      news.heard(kPeer, answer);
      confirmed = plain;
    }
  }
}

// `now` follows `before`, and was read from `counters`.
void expect_follows(const Tallies& before, const Tallies& now, const Counters& counters) {
  const StateReport report = report_of(counters);
  ASSERT_EQ(now.all.size(), counters.size());
  const Tallies::List& changed = now.changed_since(before.number);
  for (const Counter& counter : report.counters()) {
    EXPECT_EQ(now.version(counter.key()), version_of(counter));
    EXPECT_EQ(now.value(counter.key()), counters.at(counter.key()).value());
    if (before.version(counter.key()) == version_of(counter)) continue;
    EXPECT_TRUE(std::any_of(changed.begin(), changed.end(),
                            [&](const auto& tally) { return tally->key == counter.key(); }));
  }
  const bool lacks = std::any_of(before.all.begin(), before.all.end(), [&](const auto& tally) {
    return !counters.contains(tally->key) || !contains(now.version(tally->key), tally->version);
  });
  EXPECT_EQ(now.shrunk > before.number, lacks);
}

TEST(Tallies, TellEveryChangeAndEveryLoss) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    Dice dice(seed);
    Counters counters;
    auto reported = tallies_after(nullptr, CountersField());
    auto saved = tallies_after(nullptr, PiecesField());
    for (int step = 0; step < kSteps; ++step) {
      const Counters before = counters;
      const std::string key = dice.key();
      const uint64_t what = dice.draw(6);
      if (what == 0) counters.erase(key);
      if (what == 1) counters[key] = dice.counter();
      if (what > 2) counters[key].merge(dice.counter());
      const StateReport report = report_of(counters);
      StoredPieces pieces;
      ASSERT_TRUE(pieces.ParseFromString(report.SerializeAsString()));
      const auto now_reported = tallies_after(reported, report.counters());
      const auto now_saved = tallies_after(saved, pieces.counters());
      EXPECT_EQ(now_reported == reported, counters == before);
      expect_follows(*reported, *now_reported, counters);
      expect_follows(*saved, *now_saved, counters);
      reported = now_reported;
      saved = now_saved;
    }
  }
}

TEST(Tallies, AddUpWhatIsListedTwiceOrOutOfOrder) {
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    Dice dice(seed);
    StateReport report;
    for (int i = 0; i < 8; ++i) store({{dice.key(), dice.counter()}}, report.mutable_counters());
    const auto state = tallies_after(nullptr, report.counters());
    expect_follows(Tallies(), *state, counters_from(report.counters()));
    EXPECT_EQ(tallies_after(state, report.counters()), state);
  }
}

TEST(Tallies, AreNotMadeOfAPieceThatIsNoCounter) {
  PiecesField pieces;
  pieces.Add("\xff");
  EXPECT_EQ(tallies_after(nullptr, pieces), nullptr);
}

}  // namespace
}  // namespace seedbed::crdt_counter
