#include "sim/check/workloads/orders.h"

#include <gtest/gtest.h>

#include "sim/history/order_rows.h"
#include "tests/engine/check/script.h"

namespace seedbed::shop {
namespace {

// A day in a shop with one warehouse: an order, its delivery, a payment, a pending
// order, and then a read of all rows. Tests alter the rows or the earlier responses.
class Day {
 public:
  Day() {
    did(new_order({.reference = "c1.1", .customer = "w1.d1.c3", .lines = {{"w1.i4", 5}}}),
        Response::number_is(1));
    did(deliver("w1", 6), Response::found("w1.d1.o1"));
    did(pay({.reference = "c1.2", .customer = "w1.d1.c3", .amount = 30}, "w1.d2"),
        Response::found("w1.d1.c3"));
    did(new_order({.reference = "c1.3", .customer = "w1.d1.c2", .lines = {{"w1.i1", 2}}}),
        Response::number_is(2));
    rows = {{"w1", "30"},
            {"w1.i1", "98 2"},
            {"w1.i4", "95 5"},
            {"w1.d1", "3 0"},
            {"w1.d1.oldest", "2"},
            {"w1.d1.o1", "c1.1 w1.d1.c3 55 6 w1.i4:5"},
            {"w1.d1.o2", "c1.3 w1.d1.c2 6 0 w1.i1:2"},
            {"w1.d1.o3", std::nullopt},
            {"w1.d1.open1", std::nullopt},
            {"w1.d1.open2", "w1.d1.c2"},
            {"w1.d1.open3", std::nullopt},
            {"w1.d1.c1", std::nullopt},
            {"w1.d1.c1.last", std::nullopt},
            {"w1.d1.c2", "Birch 0"},
            {"w1.d1.c2.last", "2"},
            {"w1.d1.c3", "Ash 25"},
            {"w1.d1.c3.last", "1"},
            {"w1.d2", "1 30"},
            {"w1.d2.payments", "c1.2 w1.d1.c3 30"}};
  }

  Day& did(Operation what, Response answer) {
    now_ += 10;
    return at(now_, now_ + 5, std::move(what), std::move(answer));
  }
  // Adds an operation that runs from `from` to `to`.
  Day& at(int64_t from, int64_t to, Operation what, Response answer) {
    script_.operation(++client_, std::move(what), std::move(answer), from, to);
    return *this;
  }
  // Looks at the rows as they are now.
  Day& look() { return did(inspect({"w1"}), Response::found(to_text(rows))); }
  Day& look_at(Operation what, const Rows& some) {
    return did(std::move(what), Response::found(to_text(some)));
  }

  template <class T = OrdersChecker>
  CheckResult judged() {
    T checker("it");
    return script_.play(checker);
  }
  // The violation's message, or else the check's status.
  template <class T = OrdersChecker>
  std::string verdict() {
    const CheckResult result = judged<T>();
    return result.status == CheckStatus::kViolation
               ? result.message
               : std::string(seedbed::to_string(result.status));
  }

  Rows rows;

 private:
  Script script_;
  int64_t now_ = 0;
  uint32_t client_ = 0;
};

// The verdict when `others` replace some of the rows.
template <class T = OrdersChecker>
std::string verdict_with(const Rows& others) {
  Day day;
  for (const auto& [key, value] : others) day.rows[key] = value;
  return day.look().verdict<T>();
}

// --- Conditions ---

TEST(Orders, AreContentWithAShopThatAgrees) {
  Day day;
  const CheckResult result = day.look().look().judged();
  EXPECT_EQ(result.status, CheckStatus::kPass) << result.message;
  EXPECT_EQ(result.evaluated, 2u);
  EXPECT_EQ(Day().verdict(), "inconclusive");
}

TEST(Orders, FindAGapAndAnOrderBeyondTheLast) {
  EXPECT_EQ(verdict_with({{"w1.d1", "4 0"}}),
            "the next order of w1.d1 is number 4, and there is no w1.d1.o3");
  EXPECT_EQ(verdict_with({{"w1.d1", "2 0"}}),
            "the next order of w1.d1 is number 2, and there is w1.d1.o2 already");
}

TEST(Orders, FindADeliveryThatIsHalfDone) {
  EXPECT_EQ(verdict_with({{"w1.d1.open1", "w1.d1.c3"}}),
            "w1.d1.o1 of w1.d1.c3 went with carrier 6, and w1.d1.open1 is still there");
  EXPECT_EQ(verdict_with({{"w1.d1.open2", std::nullopt}}),
            "w1.d1.o2 of w1.d1.c2 is not delivered, and w1.d1.open2 is not there");
  EXPECT_EQ(verdict_with({{"w1.d1.oldest", "3"}}),
            "w1.d1.o2 of w1.d1.c2 is not delivered, and w1.d1 goes on with number 3");
}

TEST(Orders, FindMoneyThatIsMissing) {
  EXPECT_EQ(verdict_with({{"w1", "0"}}), "w1 has received 0, and its districts 30 together");
  EXPECT_EQ(verdict_with({{"w1.d2", "1 20"}, {"w1", "20"}}),
            "w1.d2 has received 20, and its payments are 30 together");
  EXPECT_EQ(verdict_with({{"w1.d1.c3", "Ash 55"}}),
            "w1.d1.c3 owes 55, but has got goods for 55 and paid 30");
}

TEST(Orders, FindGoodsThatAreMissing) {
  EXPECT_EQ(verdict_with({{"w1.i4", std::nullopt}}), "of w1.i4 0 were sold, and 5 ordered");
  EXPECT_EQ(verdict_with({{"w1.i4", "90 5"}}),
            "of w1.i4 90 are left; after 5 were sold it ought to be 95");
}

TEST(Orders, FindAnIndexThatWasLeftBehind) {
  EXPECT_EQ(verdict_with({{"w1.d1.c2.last", std::nullopt}}),
            "the last order of w1.d1.c2 is said to be number 0, and is number 2");
  EXPECT_EQ(verdict_with({{"w1.d1.c3", "Cedar 25"}}),
            "w1.d1.c3 is called Cedar, and found 1 times under w1.d1.Ash");
  EXPECT_EQ(verdict_with({{"w1.d1.Ash", "1"}}),
            "w1.d1.c3 is called Ash, and found 0 times under w1.d1.Ash");
}

TEST(Orders, TellWhatMayHaveLedToIt) {
  Day day;
  day.rows["w1.i4"] = std::nullopt;
  const CheckResult result = day.look().judged();
  ASSERT_EQ(result.facts.size(), 2u);
  EXPECT_EQ(result.facts.front().text, "new_order(c1.1 for w1.d1.c3: w1.i4:5) became order 1");
  EXPECT_EQ(result.facts.back().text, "inspect(1 warehouses) read 19 rows");
}

// --- What clients know ---

TEST(Orders, FindAnOrderThatIsGone) {
  Day day;
  day.did(new_order({.reference = "c1.4", .customer = "w1.d2.c1", .lines = {{"w1.i1", 1}}}),
          Response::number_is(1));
  EXPECT_EQ(day.look().verdict(), "w1.d2.o1 is gone: it was c1.4, goods for 3 to w1.d2.c1");
}

TEST(Orders, FindANumberThatWasGivenTwice) {
  Day day;
  day.did(new_order({.reference = "c1.4", .customer = "w1.d1.c1", .lines = {{"w1.i1", 1}}}),
          Response::number_is(2));
  const CheckResult result = day.judged();
  EXPECT_EQ(result.message, "w1.d1.o2 is both c1.3 and c1.4");
  EXPECT_EQ(result.facts.size(), 2u);
}

// These rows result if a client's retry is not recognised as a duplicate.
TEST(Orders, FindAnOrderThatWasPlacedTwice) {
  EXPECT_EQ(verdict_with({{"w1.d1", "4 0"},
                          {"w1.d1.o3", "c1.3 w1.d1.c2 6 0 w1.i1:2"},
                          {"w1.d1.open3", "w1.d1.c2"},
                          {"w1.d1.c2.last", "3"},
                          {"w1.i1", "96 4"}}),
            "c1.3 was ordered once, and is both w1.d1.o2 and w1.d1.o3");
}

// The order's outcome is unknown, but once a read has seen it, it must stay.
TEST(Orders, KeepWhatSomebodyHasSeen) {
  Day day;
  day.did(new_order({.reference = "c1.4", .customer = "w1.d2.c1", .lines = {{"w1.i1", 1}}}),
          Response::info("timeout"));
  day.look();
  EXPECT_EQ(day.verdict(), "pass");
  day.look_at(stock_level("w1.d2", 20),
              {{"w1.d2", "2 30"}, {"w1.d2.o1", "c1.4 w1.d2.c1 3 0 w1.i1:1"}});
  EXPECT_EQ(day.verdict(), "pass");
  EXPECT_EQ(day.look().verdict(), "w1.d2.o1 is gone: it was c1.4, goods for 3 to w1.d2.c1");
}

TEST(Orders, AskNothingOfWhoLooksAtTheSameTime) {
  Day day;
  day.at(100, 200,
         new_order({.reference = "c1.4", .customer = "w1.d2.c1", .lines = {{"w1.i1", 1}}}),
         Response::number_is(1));
  day.at(150, 250, inspect({"w1"}), Response::found(to_text(day.rows)));
  EXPECT_EQ(day.verdict(), "pass");
  day.at(300, 310, inspect({"w1"}), Response::found(to_text(day.rows)));
  EXPECT_EQ(day.verdict(), "w1.d2.o1 is gone: it was c1.4, goods for 3 to w1.d2.c1");
}

TEST(Orders, FindADeliveryThatWasDoneTwiceOrUndone) {
  Day twice;
  EXPECT_EQ(twice.did(deliver("w1", 7), Response::found("w1.d1.o1")).verdict(),
            "w1.d1.o1 was delivered twice: by carrier 6 and by carrier 7");
  Day undone;
  undone.did(deliver("w1", 7), Response::found("w1.d1.o2"));
  EXPECT_EQ(undone.look().verdict(), "w1.d1.o2 is not delivered, though carrier 7 had it");
}

TEST(Orders, FindAPaymentThatIsGoneOrWasTakenTwice) {
  Day gone;
  gone.did(pay({.reference = "c1.4", .customer = "w1.d1.Ash", .amount = 8}, "w1.d1"),
           Response::found("w1.d1.c1"));
  gone.rows["w1.d1.payments"] = std::nullopt;
  EXPECT_EQ(gone.look().verdict(), "w1.d1.c1 paid 8 in w1.d1 (c1.4), and that is gone");
  EXPECT_EQ(verdict_with({{"w1", "60"},
                          {"w1.d2", "1 60"},
                          {"w1.d2.payments", "c1.2 w1.d1.c3 30;c1.2 w1.d1.c3 30"},
                          {"w1.d1.c3", "Ash -5"}}),
            "w1.d1.c3 paid 30 in w1.d2 (c1.2), and that was taken twice");
  EXPECT_EQ(verdict_with({{"w1.d2.payments", "c1.2 w1.d1.c1 30"},
                          {"w1.d1.c1", "Ash -30"},
                          {"w1.d1.c3", "Ash 55"}}),
            "c1.2 of 30 was paid by w1.d1.c3 and by w1.d1.c1");
}

TEST(Orders, FindACustomerWhoIsToldOfAnOldOrder) {
  Day day;
  day.look_at(order_status("w1.d1.c2"), {{"w1.d1.c2", "Birch 0"}, {"w1.d1.c2.last", std::nullopt}});
  EXPECT_EQ(day.verdict(), "w1.d1.c2 has ordered number 2, but the last one seems to be 0");
  Day broken;
  broken.look_at(order_status("w1.d1.c2"),
                 {{"w1.d1.c2", "Birch 0"}, {"w1.d1.c2.last", "5"}, {"w1.d1.o5", std::nullopt}});
  EXPECT_EQ(broken.verdict(),
            "the last order of w1.d1.c2 is said to be number 5, and is not there");
}

// --- What was asked ---

TEST(AsAsked, FindsAnOrderThatNobodyHasMadeOrThatFailed) {
  const Rows third{{"w1.d1", "4 0"},
                   {"w1.d1.o3", "c1.4 w1.d1.c1 3 0 w1.i1:1"},
                   {"w1.d1.open3", "w1.d1.c1"},
                   {"w1.d1.c1.last", "3"},
                   {"w1.i1", "97 3"}};
  EXPECT_EQ(verdict_with<AsAskedChecker>(third),
            "w1.d1.o3 is c1.4, goods for 3 to w1.d1.c1, which nobody has ordered");
  const Operation what =
      new_order({.reference = "c1.4", .customer = "w1.d1.c1", .lines = {{"w1.i1", 1}}});
  for (const auto& [answer, verdict] :
       {std::pair(Response::fail("aborted"),
                  "w1.d1.o3 is c1.4, goods for 3 to w1.d1.c1, which failed (aborted)"),
        std::pair(Response::info("timeout"), "pass")}) {
    Day day;
    for (const auto& [key, value] : third) day.rows[key] = value;
    EXPECT_EQ(day.did(what, answer).look().verdict<AsAskedChecker>(), verdict);
  }
}

TEST(AsAsked, FindsAnOrderThatWasRefused) {
  Day day;
  day.did(new_order({.reference = "c1.4", .customer = "w1.d1.c1", .lines = {{"w1.i11", 1}}}),
          refused_for("w1.i11"));
  EXPECT_EQ(day.look().verdict<AsAskedChecker>(), "pass");
  day.look_at(stock_level("w1.d1", 20), {{"w1.d1.o3", "c1.4 w1.d1.c1 0 0 w1.i11:1"}});
  EXPECT_EQ(day.verdict<AsAskedChecker>(),
            "w1.d1.o3 is c1.4, goods for 0 to w1.d1.c1, which was refused: there is no w1.i11");
}

TEST(AsAsked, FindsAnOrderOfSomethingElse) {
  EXPECT_EQ(
      verdict_with<AsAskedChecker>({{"w1.d1.o2", "c1.3 w1.d1.c2 9 0 w1.i1:3"}, {"w1.i1", "97 3"}}),
      "w1.d1.o2 is \"c1.3 w1.d1.c2 9 0 w1.i1:3\", and was ordered as \"c1.3 w1.d1.c2 6 0 "
      "w1.i1:2\"");
}

TEST(AsAsked, FindsADeliveryByNobody) {
  EXPECT_EQ(verdict_with<AsAskedChecker>({{"w1.d1.o2", "c1.3 w1.d1.c2 6 9 w1.i1:2"}}),
            "w1.d1.o2 went with carrier 9, whom nobody has sent");
}

TEST(AsAsked, FindsAPaymentByNobodyOrOfAnotherAmount) {
  const auto with_payment = [](const std::string& payment) {
    return verdict_with<AsAskedChecker>({{"w1.d2.payments", payment}});
  };
  EXPECT_EQ(with_payment("c9.9 w1.d1.c3 1"),
            "nobody has made the payment c9.9 of 1 by w1.d1.c3 in w1.d2");
  EXPECT_EQ(with_payment("c1.2 w1.d1.c3 31"),
            "the payment c1.2 of 31 by w1.d1.c3 in w1.d2 exists, but payment(c1.2 of 30 by "
            "w1.d1.c3 in w1.d2) was taken from w1.d1.c3");
}

// Two orders share a number. This check requires only that the store shows nothing aborted.
TEST(AsAsked, LeavesToOthersWhatIsInconsistent) {
  EXPECT_EQ(verdict_with<AsAskedChecker>({{"w1.d1", "1 0"}, {"w1", "5"}}), "pass");
}

}  // namespace
}  // namespace seedbed::shop
