// What is held against replicas that keep accounts, with events that a test makes.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

#include "protocols/crdt_counter/invariants_accounts.h"
#include "sim/history/history.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::crdt_counter {
namespace {

constexpr NodeId kReplica{1}, kOther{2};

void show(Checker& checker, const google::protobuf::Message& probe) {
  checker.on_event(message_event(EventKind::kProbe, kReplica, probe));
}

Counters taken(NodeId replica, uint64_t amount) {
  Counters counters;
  counters["a"].decrement(replica, amount);
  return counters;
}

// The replica takes 60 of the account, which held 100, and has such a view of it.
Judged pays(const Counters& view, Answer answer = COUNTED) {
  Judged judged;
  Change& change = *judged.mutable_request()->add_changes();
  change.set_key("a");
  change.set_amount(-60);
  judged.mutable_request()->add_cover("a");
  judged.mutable_request()->set_opening(100);
  store(view, judged.mutable_view());
  judged.set_answer(answer);
  return judged;
}

TEST(CoveredByOwnView, IsContentWithPaymentsThatAReplicaKnowsToBeCovered) {
  CoveredByOwnView checker;
  show(checker, pays({}));
  show(checker, pays(taken(kReplica, 60), TOO_LITTLE));
  EXPECT_EQ(checker.result().status, CheckStatus::kPass);
  EXPECT_EQ(checker.result().evaluated, 2u);
}

TEST(CoveredByOwnView, FindsPaymentsOfWhatIsNotThere) {
  CoveredByOwnView checker;
  show(checker, pays(taken(kOther, 50)));
  EXPECT_TRUE(checker.violated());
}

TEST(CoveredByOwnView, FindsWhoOverlooksWhatItHasPaid) {
  CoveredByOwnView checker;
  show(checker, pays({}));
  show(checker, pays({}));
  EXPECT_TRUE(checker.violated());
}

TEST(CoveredByOwnView, FindsWhoOverlooksWhatItHasHeard) {
  CoveredByOwnView checker;
  StateReport report;
  store(taken(kOther, 50), report.mutable_counters());
  show(checker, report);
  show(checker, pays({}));
  EXPECT_TRUE(checker.violated());
}

// A client reads that in "a", which the only replica has found to hold 5 less than nothing.
bool objects_to_reading(int64_t number) {
  ReadsAreHeld checker;
  StateReport report;
  store(taken(kReplica, 5), report.mutable_counters());
  show(checker, report);
  TraceEvent event;
  event.name = kRead;
  event.id = 1;
  history::Operation payload;
  payload.set_key("a");
  event.payload = &payload;
  event.kind = EventKind::kInvoke;
  checker.on_event(event);
  history::Operation answer;
  store(Response::number_is(number), &answer);
  event.payload = &answer;
  event.kind = EventKind::kReturn;
  event.value = static_cast<uint64_t>(Outcome::kOk);
  checker.on_event(event);
  EXPECT_EQ(checker.result().evaluated, 1u);
  return checker.violated();
}

TEST(ReadsAreHeld, FindsWhatNoReplicaHeld) {
  EXPECT_FALSE(objects_to_reading(-5));
  EXPECT_TRUE(objects_to_reading(-4));
}

// Of the 100 in the account each of the two has a right to 50.
TEST(CoveredByOwnView, FindsWhoTakesWhatOthersHaveARightTo) {
  const Escrow escrow({kReplica, kOther});
  Counters given;
  given["a"].give(kOther, kReplica, 10);
  CoveredByOwnView content(escrow);
  show(content, pays({}, OUT_OF_REACH));
  show(content, pays(given));
  EXPECT_EQ(content.result().status, CheckStatus::kPass);
  CoveredByOwnView checker(escrow);
  show(checker, pays({}));
  EXPECT_TRUE(checker.violated());
}

TEST(CoveredByOwnView, FindsWhoGivesAwayWhatItHasNoRightTo) {
  const Escrow escrow({kReplica, kOther});
  Counters given;
  given["a"].give(kOther, kReplica, 50);
  CoveredByOwnView content(escrow);
  show(content, pays(given));
  EXPECT_EQ(content.result().status, CheckStatus::kPass);
  given["a"].give(kOther, kReplica, 1);
  CoveredByOwnView checker(escrow);
  show(checker, pays(given));
  EXPECT_TRUE(checker.violated());
}

// Reports every negative balance that a client reads, with its account.
class NegativeBalances final : public Checker {
 public:
  NegativeBalances() : Checker("NoNegative") {}
  EventKinds interests() const override { return EventKinds(EventKind::kReturn); }
  void on_event(const TraceEvent& event) override {
    for (const Balance& balance : response_from(event).balances) {
      evaluated();
      if (balance.amount < 0) violate(event, balance.account, {}, {.keys = {balance.account}});
    }
  }
};

// Replicas take 60 from accounts that held 100, and a client reads.
class Overdrafts {
 public:
  // Neither replica has heard of the other's payment.
  Overdrafts& both_pay(const std::string& account) {
    for (const NodeId replica : {kReplica, kOther}) pay(replica, account, {});
    return *this;
  }
  Overdrafts& one_pays_knowing_all(const std::string& account) {
    pay(kReplica, account, all_[account]);
    return *this;
  }
  // The replica that answers has all payments, and a third replica's entry makes up the amount.
  Overdrafts& reads(const std::string& account, int64_t amount) {
    Counters state = all_;
    const int64_t rest = amount - opening_balance(account) - state[account].value();
    state[account].increment(NodeId{3}, static_cast<uint64_t>(std::max<int64_t>(rest, 0)));
    state[account].decrement(NodeId{3}, static_cast<uint64_t>(std::max<int64_t>(-rest, 0)));
    StateReport report;
    store(state, report.mutable_counters());
    play(message_event(EventKind::kProbe, kReplica, report));
    play(message_event(EventKind::kSend, kReplica, ReadAll::Response()));
    history::Operation answer;
    store(Response::balances_are({{.account = account, .amount = amount}}), &answer);
    play({.kind = EventKind::kReturn,
          .value = static_cast<uint64_t>(Outcome::kOk),
          .name = kReadAll,
          .payload = &answer});
    return *this;
  }
  CheckStatus status() {
    checker_->finish();
    return checker_->result().status;
  }

 private:
  void pay(NodeId replica, const std::string& account, const PNCounter& view) {
    Judged judged = pays({{account, view}});
    judged.mutable_request()->mutable_changes(0)->set_key(account);
    judged.mutable_request()->set_cover(0, account);
    play(message_event(EventKind::kProbe, replica, judged));
    all_[account].decrement(replica, 60);
  }
  void play(TraceEvent event) {
    event.index = EventIndex{++events_};
    checker_->on_event(event);
  }

  std::unique_ptr<Checker> checker_ = make_overdrafts_excused(std::make_unique<NegativeBalances>());
  uint64_t events_ = 0;
  Counters all_;  // the payments so far
};

TEST(OverdraftsExcused, CoverOnlyWhatEarlierConcurrentPaymentsFromThatAccountExplain) {
  EXPECT_EQ(Overdrafts().both_pay("a").reads("a", -20).status(), CheckStatus::kExpectedWeakness);
  EXPECT_EQ(Overdrafts().reads("a", -20).both_pay("a").status(), CheckStatus::kViolation);
  EXPECT_EQ(Overdrafts().both_pay("b").reads("a", -20).status(), CheckStatus::kViolation);
  EXPECT_EQ(Overdrafts().both_pay("a").reads("a", -61).status(), CheckStatus::kViolation);
  EXPECT_EQ(Overdrafts().both_pay("a").reads("a", -20).reads("b", -1).status(),
            CheckStatus::kViolation);
}

TEST(OverdraftsExcused, EndWithTheNextPaymentThatKnowsAllOthers) {
  EXPECT_EQ(Overdrafts().both_pay("a").one_pays_knowing_all("a").reads("a", -20).status(),
            CheckStatus::kViolation);
}

TEST(Escrow, DividesWhatAnAccountWasOpenedWith) {
  const Escrow escrow({NodeId{1}, NodeId{2}, NodeId{3}});
  const Counters untouched{{"a", {}}};
  EXPECT_EQ(escrow.right(NodeId{1}, untouched, 100), 34);
  EXPECT_EQ(escrow.right(NodeId{2}, untouched, 100), 33);
  EXPECT_EQ(escrow.right(NodeId{3}, untouched, 100), 33);
}

TEST(Escrow, FollowsWhatIsAddedTakenAndGiven) {
  const Escrow escrow({kReplica, kOther});
  Counters accounts;
  accounts["left"].increment(kReplica, 5);
  accounts["right"].decrement(kReplica, 70);
  EXPECT_EQ(escrow.right(kReplica, accounts, 200), 50 + 50 + 5 - 70);
  accounts["left"].give(kReplica, kOther, 20);
  accounts["right"].give(kOther, kReplica, 3);
  EXPECT_EQ(escrow.right(kReplica, accounts, 200), 35 - 20 + 3);
  EXPECT_EQ(escrow.right(kOther, accounts, 200), 100 + 20 - 3);
  EXPECT_EQ(escrow.lenders(kReplica, accounts, 200), std::vector<NodeId>{kOther});
  accounts["left"].give(kOther, kReplica, 117);
  EXPECT_TRUE(escrow.lenders(kReplica, accounts, 200).empty());
}

// Rights are state, and hearing of them twice is hearing of them once.
TEST(Escrow, CountsAGiftOnce) {
  Counters giver;
  giver["a"].give(kOther, kReplica, 10);
  Counters receiver;
  merge(receiver, giver);
  merge(receiver, giver);
  EXPECT_EQ(receiver, giver);
  merge(receiver, giver, Rules(Mutant::kRightsTwice));
  EXPECT_EQ(receiver["a"].rights().balance(kReplica), 20);
}

}  // namespace
}  // namespace seedbed::crdt_counter
