// The pure parts of spanner, against the claims of the paper.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/spanner/tablet.h"
#include "protocols/spanner/true_time.h"
#include "sim/core/hash.h"

namespace seedbed::spanner {
namespace {

Timestamp ms(int64_t count) { return Timestamp::at(WallTime(count * 1ms)); }
TTInterval between(int64_t earliest, int64_t latest) { return {ms(earliest), ms(latest)}; }
std::pair<Timestamp, Timestamp> ends(TTInterval now) { return {now.earliest, now.latest}; }

locks::TxnId txn(uint64_t n) { return {NodeId{7}, 1, n}; }
Prepare prepare(uint64_t n, int64_t timestamp) {
  return {.age = {.id = txn(n)},
          .coordinator = 2,
          .timestamp = ms(timestamp),
          .read_locks = {"read"},
          .writes = {{"k", std::to_string(n)}}};
}

TEST(Marzullo, RejectsALiar) {
  const auto agreed = marzullo({between(8, 12), between(50, 51), between(9, 14)}, 1);
  EXPECT_EQ(ends(agreed.value()), ends(between(9, 12)));
}

TEST(Marzullo, CoversBothAnswersIfEitherMayBeTheLie) {
  EXPECT_EQ(ends(marzullo({between(8, 12), between(50, 51)}, 1).value()), ends(between(8, 51)));
}

TEST(Marzullo, GivesUpWithTooFewAnswersOrTooManyLiars) {
  EXPECT_FALSE(marzullo({between(8, 12)}, 1));
  EXPECT_FALSE(marzullo({between(1, 2), between(3, 4), between(5, 6)}, 1));
}

TEST(Marzullo, ContainsTheTrueTimeWhateverTheLiarsSay) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    uint64_t draws = 0;
    const auto below = [&](uint64_t n) { return static_cast<int64_t>(mix(seed, ++draws) % n); };
    std::vector<TTInterval> answers;
    for (uint64_t i = 0; i < 3 + seed % 3; ++i) {
      const int64_t middle = i < 2 ? 80 + below(40) : 100;
      const int64_t earliest = middle - below(10);
      answers.push_back(between(earliest, middle + below(10)));
    }
    const TTInterval agreed = marzullo(answers, 2).value();
    EXPECT_LE(agreed.earliest, ms(100)) << seed;
    EXPECT_GE(agreed.latest, ms(100)) << seed;
  }
}

TEST(SpannerRules, TheCommitTimestampIsTheHighestOfItsThreeBounds) {
  const Rules rules;
  EXPECT_EQ(rules.commit_timestamp(ms(5), ms(6), between(3, 9)), ms(9));
  EXPECT_EQ(rules.commit_timestamp(ms(5), ms(12), between(3, 9)), ms(12));
  EXPECT_EQ(rules.commit_timestamp(ms(15), ms(12), between(3, 9)), ms(15).next());
}

TEST(SpannerRules, CommitWaitLastsUntilTheTimestampIsBelowEarliest) {
  EXPECT_GT(Rules().commit_wait(ms(9), between(3, 9)), 6ms);
  EXPECT_GT(Rules().commit_wait(ms(9), between(9, 15)), 0ms);
  EXPECT_LE(Rules().commit_wait(ms(9), between(10, 16)), 0ms);
}

TEST(Tablet, APreparedTransactionHoldsBackTheSafeTimeOfItsWritesOnly) {
  Tablet tablet;
  tablet.apply(prepare(1, 50));
  tablet.apply(MinNextTS{.timestamp = ms(60), .collect_below = {}});
  EXPECT_EQ(tablet.t_safe_paxos(), ms(60).previous());
  EXPECT_EQ(tablet.t_safe_tm({"other", "k"}), ms(50).previous());
  EXPECT_EQ(tablet.t_safe_tm({"read"}), Timestamp::max());
  tablet.apply(Resolve{.id = txn(1), .outcome = ms(55)});
  EXPECT_EQ(tablet.t_safe_tm({"k"}), Timestamp::max());
  EXPECT_EQ(tablet.store().value_at("k", ms(54)), std::nullopt);
  EXPECT_EQ(tablet.store().value_at("k", ms(55)), "1");
  EXPECT_EQ(tablet.last_ts(), ms(55));
}

TEST(Tablet, APreparedInsertHoldsBackTheSafeTimeOfItsSpan) {
  Tablet tablet;
  tablet.apply(prepare(1, 50));
  EXPECT_EQ(tablet.t_safe_tm({}, {"k", "l"}), ms(50).previous());
  EXPECT_EQ(tablet.t_safe_tm({}, {"a", "k"}), Timestamp::max());
}

TEST(Tablet, AScanSkipsTombstonesAndEndsAfterItsLastRow) {
  Tablet tablet;
  tablet.apply(Decide{txn(1), ms(10), {{"a", std::nullopt}, {"b", "1"}, {"c", "2"}}});
  const mvcc::Page page = tablet.store().scan({"a", "z"}, ms(10), 1);
  EXPECT_EQ(page.rows, (Writes{{"b", "1"}}));
  EXPECT_EQ(page.span.end, mvcc::key_after("b"));
  EXPECT_EQ(tablet.store().scan({"a", "z"}, ms(9), 1).span.end, "z");
}

TEST(Tablet, TheFirstOutcomeOfATransactionCounts) {
  Tablet tablet;
  tablet.apply(Decide{.id = txn(1), .outcome = std::nullopt});
  tablet.apply(Decide{.id = txn(1), .outcome = ms(10), .writes = {{"k", "v"}}});
  tablet.apply(prepare(1, 20));
  EXPECT_EQ(*tablet.outcome(txn(1)), std::nullopt);
  EXPECT_EQ(tablet.store().versions(), 0u);
  EXPECT_TRUE(tablet.prepared().empty());
}

TEST(Tablet, ACommitIsForgottenOnlyWhenNeitherClientNorParticipantNeedsIt) {
  Tablet tablet;
  tablet.apply(Decide{.id = txn(1), .outcome = ms(10), .participants = {2}});
  tablet.apply(Decide{.id = txn(2), .outcome = ms(11)});
  Watermarks marks;
  marks.note_client(txn(2));
  marks.note_participant(2, ms(10));
  tablet.apply(marks);
  EXPECT_EQ(*tablet.outcome(txn(1)), ms(10));
  marks.note_participant(2, ms(20));
  tablet.apply(marks);
  EXPECT_EQ(tablet.outcomes().entries.size(), 1u);
  EXPECT_EQ(*tablet.outcome(txn(2)), ms(11));
  EXPECT_EQ(tablet.outcome(txn(3)), nullptr);
}

TEST(Tablet, ASnapshotKeepsPreparedTransactions) {
  Tablet tablet;
  tablet.apply(Decide{.id = txn(1), .outcome = ms(10), .writes = {{"k", "v"}}});
  tablet.apply(prepare(2, 50));
  Tablet copy;
  copy.apply(prepare(3, 70));
  ASSERT_TRUE(copy.restore(tablet.bytes()));
  EXPECT_EQ(copy.fingerprint(), tablet.fingerprint());
  EXPECT_EQ(copy.prepared().size(), 1u);
  EXPECT_EQ(copy.prepared().at(txn(2)).read_locks, std::vector<std::string>{"read"});
}

}  // namespace
}  // namespace seedbed::spanner
