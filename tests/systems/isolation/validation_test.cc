// Who may commit at which level: the anomalies of Berenson et al., one by one, and the mutants that
// let them pass.
#include "protocols/isolation/validation.h"

#include <gtest/gtest.h>

#include <set>

namespace seedbed::isolation {
namespace {

// "x" and "y" were there at 1; somebody has written "x" at 2.
class Validation : public ::testing::Test {
 protected:
  Validation() {
    store.install(1, {{"x", "50"}, {"y", "50"}});
    store.install(2, {{"x", "10"}});
  }
  bool may_commit(Level level, const Footprint& footprint, Mutant mutant = Mutant::kNone) const {
    return !conflict(level, footprint, store, Rules(mutant));
  }

  VersionStore store;
  const Footprint lost_update{.read_at = 1, .reads = {"x"}, .writes = {{"x", "40"}}};
  const Footprint write_skew{.read_at = 1, .reads = {"x", "y"}, .writes = {{"y", "0"}}};
  const Footprint only_reads{.read_at = 1, .reads = {"x", "y"}, .writes = {}};
  const Footprint reads_nothing{.read_at = {}, .reads = {}, .writes = {{"x", "0"}}};
  const Footprint is_late_enough{.read_at = 2, .reads = {"x", "y"}, .writes = {{"x", "0"}}};
};

TEST_F(Validation, LosesUpdatesWhereNothingIsCompared) {
  EXPECT_TRUE(may_commit(Level::kReadCommitted, lost_update));
}

TEST_F(Validation, LetsTheFirstCommitterWinAtSnapshots) {
  EXPECT_EQ(conflict(Level::kSnapshot, lost_update, store, Rules()), "x");
  EXPECT_TRUE(may_commit(Level::kSnapshot, write_skew));
}

TEST_F(Validation, WantsWhatWasReadToStandWhereItIsSerializable) {
  EXPECT_FALSE(may_commit(Level::kSerializable, lost_update));
  EXPECT_EQ(conflict(Level::kSerializable, write_skew, store, Rules()), "x");
}

TEST_F(Validation, LetsEverybodyCommitWhomNobodyContradicts) {
  for (const Level level : {Level::kSnapshot, Level::kSerializable}) {
    EXPECT_TRUE(may_commit(level, only_reads));
    EXPECT_TRUE(may_commit(level, reads_nothing));
    EXPECT_TRUE(may_commit(level, is_late_enough));
  }
}

// What a snapshot leaves out, is as new as what came later.
TEST_F(Validation, ComparesWithWhatASnapshotDoesNotShow) {
  Footprint footprint = is_late_enough;
  footprint.unseen = {2};
  EXPECT_EQ(conflict(Level::kSnapshot, footprint, store, Rules()), "x");
  EXPECT_EQ(store.read("x", 2, footprint.unseen), "50");
}

TEST_F(Validation, FailsWhereAMutantIs) {
  EXPECT_TRUE(may_commit(Level::kSnapshot, lost_update, Mutant::kLastWins));
  EXPECT_TRUE(may_commit(Level::kSerializable, write_skew, Mutant::kCh14Skew));
  EXPECT_FALSE(may_commit(Level::kSerializable, lost_update, Mutant::kCh14Skew));
  EXPECT_TRUE(may_commit(Level::kSerializable, lost_update, Mutant::kInvB05));
}

// Everything that the rules say, in one text.
std::string opinions(const Rules& rules) {
  std::string text;
  for (const bool opinion :
       {rules.first_committer_wins(), rules.validates_read(false), rules.validates_read(true),
        rules.compares_and_commits_at_once(), rules.keeps_locks(), rules.reads_latest(),
        rules.is_after_snapshot(1, 1), rules.waits_for_own(), rules.waits_for_others(),
        rules.knows_what_it_did(), rules.may_concern(1, 2), rules.keeps_snapshot(),
        rules.finds_own_writes(), rules.commits_at_the_end(), rules.commits_together(true),
        rules.restored({{"last/c1", "1"}, {"x", "1"}}).size() == 2}) {
    text += opinion ? '1' : '0';
  }
  Writes writes = {{"x", "1"}, {"y", "1"}};
  const CommittedOnes committed = {{1, {.at = 4, .durable = 4}}};
  return text + ' ' + std::to_string(rules.kept_from(3, 5)) + std::to_string(rules.snapshot(5, 3)) +
         std::to_string(rules.left_out(committed, 3, 2).size()) +
         std::to_string(rules.seen_later(&writes).size()) + rules.answered({"y", "x"}).front();
}

TEST(Rules, AreBrokenByEachMutantInItsOwnWay) {
  std::set<std::string> known = {opinions(Rules())};
  EXPECT_EQ(*known.begin(), "1111110111011111 3500y");
  for (const MutantInfo& info : mutants()) {
    EXPECT_TRUE(known.insert(opinions(Rules(info.mutant))).second) << info.name;
    EXPECT_EQ(find_mutant(info.name), info.mutant);
  }
}

}  // namespace
}  // namespace seedbed::isolation
