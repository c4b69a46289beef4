// In any order of arrival, each request is executed once, or compensated.
#include "protocols/parts/services/desk.h"

#include <gtest/gtest.h>

#include "protocols/parts/services/packed_store.h"

namespace seedbed::services {
namespace {

// Gives away apples while stock lasts, locally or through an external provider.
Actions apples(bool outside = false) {
  const auto give = [](const Request& request, Draft& rows) {
    if (rows.at("shelf") < 2) return Answer::refuse("none left");
    rows.add("shelf", -2);
    rows.add("given/" + request.work, 2);
    return Answer::done();
  };
  const auto take_back = [](const Request& request, Draft& rows) {
    rows.add("given/" + request.work, -2);
    rows.add("shelf", 2);
  };
  return {{"give", {.perform = give, .undo = take_back, .outside = outside}}};
}

class Desk {
 public:
  explicit Desk(Mutant mutant = Mutant::kNone, bool outside = false)
      : rules_(mutant), actions_(apples(outside)) {
    Transaction full;
    full.rows["shelf"] = 5;
    EXPECT_TRUE(store.take(kTransaction, encode(full)));
  }

  Reply ask(const std::string& work, bool undo = false, uint64_t token = 1) {
    const Verdict verdict = decide(store, actions_,
                                   {.work = work,
                                    .key = work + "/give",
                                    .action = "give",
                                    .undo = undo,
                                    .input = {},
                                    .token = token},
                                   rules_);
    commit(verdict.transaction);
    return verdict.answer.reply;
  }
  void outside_answers(const Answer& answer) {
    commit(settle(store, actions_, store.posts().begin()->first, answer));
  }
  int64_t at(const std::string& row) const { return Draft(store).at(row); }

  PackedStore store;

 private:
  void commit(const std::optional<Transaction>& transaction) {
    if (!transaction) return;
    EXPECT_TRUE(store.take(kTransaction, encode(*transaction)));
  }

  Rules rules_;
  Actions actions_;
};

TEST(DeskTest, DoesOnceWhatItIsAskedTwice) {
  Desk desk;
  EXPECT_EQ(desk.ask("c1.1"), Reply::kDone);
  EXPECT_EQ(desk.ask("c1.1"), Reply::kDone);
  EXPECT_EQ(desk.at("shelf"), 3);
  Desk careless(Mutant::kNoInbox);
  (void)careless.ask("c1.1");
  (void)careless.ask("c1.1");
  EXPECT_EQ(careless.at("shelf"), 1);
}

TEST(DeskTest, TakesBackOnceAndNeverDoesItAgain) {
  Desk desk;
  (void)desk.ask("c1.1");
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kDone);
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kDone);
  EXPECT_EQ(desk.at("shelf"), 5);
  EXPECT_EQ(desk.ask("c1.1"), Reply::kRefused);
  EXPECT_EQ(desk.at("shelf"), 5);
  Desk careless(Mutant::kUndoesAgain);
  (void)careless.ask("c1.1");
  (void)careless.ask("c1.1", true);
  (void)careless.ask("c1.1", true);
  EXPECT_EQ(careless.at("shelf"), 7);
}

TEST(DeskTest, ACancellationMayComeFirst) {
  Desk desk;
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kDone);
  EXPECT_EQ(desk.at("shelf"), 5) << "there was nothing to take back";
  EXPECT_EQ(desk.ask("c1.1"), Reply::kRefused);
  Desk forgetful(Mutant::kNoTombstone);
  (void)forgetful.ask("c1.1", true);
  EXPECT_EQ(forgetful.ask("c1.1"), Reply::kDone);
  Desk generous(Mutant::kUndoesNothing);
  (void)generous.ask("c1.1", true);
  EXPECT_EQ(generous.at("shelf"), 7);
}

TEST(DeskTest, ARefusalStaysOne) {
  Desk desk;
  (void)desk.ask("c1.1");
  (void)desk.ask("c1.2");
  EXPECT_EQ(desk.ask("c1.3"), Reply::kRefused);
  (void)desk.ask("c1.1", true);
  EXPECT_EQ(desk.ask("c1.3"), Reply::kRefused) << "though there are apples by now";
  EXPECT_EQ(desk.ask("c1.3", true), Reply::kDone);
  EXPECT_EQ(desk.at("shelf"), 3);
}

TEST(DeskTest, DoesNotListenToWhoeverWasReplaced) {
  Desk desk;
  EXPECT_EQ(desk.ask("c1.1", false, 2), Reply::kDone);
  EXPECT_EQ(desk.ask("c1.2", false, 1), Reply::kStale);
  EXPECT_EQ(desk.at("shelf"), 3);
  // The old token is fenced even if the new one came only with a duplicate request.
  EXPECT_EQ(desk.ask("c1.1", false, 3), Reply::kDone);
  EXPECT_EQ(desk.ask("c1.2", false, 2), Reply::kStale);
  Desk trusting(Mutant::kOldTokens);
  (void)trusting.ask("c1.1", false, 2);
  EXPECT_EQ(trusting.ask("c1.2", false, 1), Reply::kDone);
}

TEST(DeskTest, WaitsForWhoeverIsOutside) {
  Desk desk(Mutant::kNone, true);
  EXPECT_EQ(desk.ask("c1.1"), Reply::kLater);
  EXPECT_EQ(desk.ask("c1.1"), Reply::kLater);
  EXPECT_EQ(desk.store.posts().size(), 1u);
  EXPECT_EQ(desk.at("shelf"), 5);
  desk.outside_answers(Answer::done());
  EXPECT_EQ(desk.ask("c1.1"), Reply::kDone);
  EXPECT_EQ(desk.at("shelf"), 3);
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kLater);
  EXPECT_EQ(desk.at("shelf"), 5);
  desk.outside_answers(Answer::done());
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kDone);
  EXPECT_TRUE(desk.store.posts().empty());
}

TEST(DeskTest, TakesBackWhatNobodyOutsideHasAnswered) {
  Desk desk(Mutant::kNone, true);
  (void)desk.ask("c1.1");
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kLater);
  ASSERT_EQ(desk.store.posts().size(), 1u) << "nobody asks for it any more";
  EXPECT_TRUE(desk.store.posts().begin()->second.undo);
  desk.outside_answers(Answer::done());
  EXPECT_EQ(desk.ask("c1.1", true), Reply::kDone);
  EXPECT_EQ(desk.at("shelf"), 5);
}

TEST(StoreTest, IsTheSameAfterItsBytes) {
  Desk desk(Mutant::kNone, true);
  (void)desk.ask("c1.1");
  PackedStore other;
  ASSERT_TRUE(other.restore(desk.store.bytes()));
  EXPECT_EQ(other.bytes(), desk.store.bytes());
  EXPECT_EQ(other.posts(), desk.store.posts());
  EXPECT_FALSE(other.restore("nonsense"));
  EXPECT_EQ(other.bytes(), desk.store.bytes()) << "nothing changes";
  EXPECT_FALSE(other.take(kTransaction, "nonsense"));
}

TEST(DraftTest, SumsWhatRowsAndChangesHold) {
  const Rows rows{{"k1/held/a", 2}, {"k1/held/b", 3}, {"k1/sold/a", 7}};
  Draft draft(rows);
  EXPECT_EQ(draft.sum("k1/held/"), 5);
  draft.add("k1/held/b", -3);
  draft.add("k1/held/c", 1);
  EXPECT_EQ(draft.sum("k1/held/"), 3);
}

}  // namespace
}  // namespace seedbed::services
